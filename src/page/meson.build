page_files = files('../../web/index.html', '../../web/style.css', '../../web/main.js',
  '../../web/screens.css', '../../web/address-forms.js', '../../web/bulk.js', '../../web/fields.js',
  '../../web/labels.js', '../../web/network-forms.js', '../../web/overview.js',
  '../../web/paste.js', '../../web/preview.js', '../../web/vlans.js',
  '../../web/activity.js', '../../web/addresses.js', '../../web/api.js', '../../web/dialogs.js',
  '../../web/draft.js', '../../web/elements.js', '../../web/import.js', '../../web/place.js',
  '../../web/address-list.js', '../../web/filter.js', '../../web/table.js',
  '../../web/table-tools.js', '../../web/observations.js',
  '../../web/map.js', '../../web/network.js', '../../web/past.js', '../../web/planner.js',
  '../../web/reservations.js', '../../web/search.js', '../../web/sheet.js', '../../web/system.js',
  '../../web/sign-in.js', '../../web/tokens.js', '../../web/tree.js')
page_lib = static_library('page', 'page.cpp',
  custom_target('page files', input: page_files, output: 'page_files.cpp',
    command: [files('../../scripts/embed_page.py'), '@OUTPUT@', '@INPUT@']),
  dependencies: [usual, http])
page = declare_dependency(link_with: page_lib, dependencies: http)
