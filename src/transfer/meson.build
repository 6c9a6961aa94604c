transfer_sources = files('code_pages.cpp', 'columns.cpp', 'csv_records.cpp',
  'document_reader.cpp', 'fields.cpp', 'findings.cpp', 'infoblox_table.cpp',
  'list_reader.cpp', 'netbox_reader.cpp', 'netbox_records.cpp', 'plan.cpp', 'reader.cpp',
  'spreadsheet.cpp', 'table_reader.cpp', 'text_reader.cpp', 'values.cpp', 'writer.cpp', 'zone.cpp',
  'json_text.cpp', 'formats.cpp', 'xml.cpp', 'detection.cpp', 'encoding.cpp', 'invisible.cpp', 'plan_formats.cpp')

# Tables.
transfer_sources += files('address_table.cpp', 'cell_values.cpp', 'free_rows.cpp',
  'markdown_reader.cpp', 'sheet_reader.cpp', 'table_columns.cpp', 'table_dialects.cpp',
  'table_row.cpp', 'table_stack.cpp', 'table_title.cpp', 'table_words.cpp')

# Workbooks.
transfer_sources += files('workbook/cell_text.cpp', 'workbook/grid.cpp',
  'workbook/ods_reader.cpp', 'workbook/workbook_reader.cpp', 'workbook/xls_reader.cpp',
  'workbook/xlsx_reader.cpp', 'workbook/xlsx_writer.cpp', 'workbook/zip_reader.cpp',
  'workbook/zip_writer.cpp')

# Hosts files and DHCP servers on Unix.
transfer_sources += files('dhcp/collector.cpp', 'dhcp/dhcpd_lexer.cpp', 'dhcp/dhcpd_reader.cpp',
  'dhcp/dnsmasq_lexer.cpp', 'dhcp/dnsmasq_reader.cpp', 'dhcp/hosts_reader.cpp', 'dhcp/includes.cpp',
  'dhcp/kea_parser.cpp', 'dhcp/kea_reader.cpp', 'dhcp/syntax.cpp')

# Other servers, clouds and routers.
transfer_sources += files('devices/clouds.cpp', 'devices/inventory.cpp', 'devices/lines.cpp',
  'devices/mikrotik.cpp', 'devices/seen_hosts.cpp', 'devices/openwrt.cpp', 'devices/pfsense.cpp',
  'devices/readers.cpp', 'devices/windows_dhcp.cpp', 'devices/xml_tree.cpp',
  'devices/zone_file.cpp')

# Exports for DHCP servers.
transfer_sources += files('dhcp/export_writer.cpp')

# The naming rules that the zone export shares with `ipam dns sync`.
transfer_sources += files('zone_record.cpp')

# Scans, neighbor tables and lease files as observations.
transfer_sources += files('dhcp/lease_records.cpp', 'sightings/leases.cpp',
  'sightings/neighbors.cpp', 'sightings/nmap.cpp', 'sightings/reader.cpp')

transfer_lib = static_library('transfer', transfer_sources,
  dependencies: [usual, base, ipam, boost_json, file_libraries])
transfer = declare_dependency(link_with: transfer_lib,
  dependencies: [base, ipam, boost_json, file_libraries])
