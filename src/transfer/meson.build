transfer_lib = static_library('transfer', 'code_pages.cpp', 'columns.cpp', 'csv_records.cpp',
  'dhcp_reader.cpp', 'document_reader.cpp', 'fields.cpp', 'findings.cpp', 'infoblox_table.cpp',
  'list_reader.cpp', 'netbox_reader.cpp', 'netbox_records.cpp', 'plan.cpp', 'reader.cpp',
  'spreadsheet.cpp', 'table_reader.cpp', 'text_reader.cpp', 'values.cpp', 'writer.cpp', 'zone.cpp',
  dependencies: [usual, base, ipam, boost_json])
transfer = declare_dependency(link_with: transfer_lib, dependencies: [base, ipam, boost_json])
