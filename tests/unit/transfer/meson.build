test('transfer', executable('test_transfer', 'dhcp_reader_test.cpp', 'netbox_reader_test.cpp',
  'plan_test.cpp', 'reader_test.cpp', 'spreadsheet_test.cpp', 'table_reader_test.cpp',
  'text_reader_test.cpp', 'detection_test.cpp',
  'values_test.cpp', 'writer_test.cpp', 'zone_test.cpp', 'vlan_rows_test.cpp',
  'dhcp_grammar_test.cpp',
  'device_readers_test.cpp',
  'sheet_reader_test.cpp',
  'workbook_test.cpp',
  dependencies: [calm, unit, transfer]))
