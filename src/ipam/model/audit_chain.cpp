#include "ipam/model/audit_chain.hpp"

#include "base/codec.hpp"

namespace ipam {

base::Sha256 chain_hash(const AuditEntry& entry) {
  base::Encoder writer;
  put(writer, entry.previous_hash);
  writer.u64(entry.id.value());
  writer.i64(entry.timestamp);
  writer.u64(entry.revision.value());
  writer.string(entry.action);
  writer.string(entry.resource);
  writer.string(entry.details);
  writer.string(entry.user);
  if (!entry.message.empty()) writer.string(entry.message);
  return base::sha256(writer.view());
}

}  // namespace ipam
