"""Generates docs/reference/alerts.md from the alert rules and the server's table of conditions."""
import re
from pathlib import Path

from harness import ROOT, check

RULE_FILES = {'Servers': 'examples/monitoring/ipam-alerts.yml',
              'DNS and DHCP': 'examples/dns-dhcp/ipam-sync-alerts.yml',
              'Notifications': 'examples/notifications/ipam-notify-alerts.yml'}


def rules_in(path):
    """Returns the fields of each rule, without their nesting."""
    text = re.sub(r'expr: >((?:\n {10}.*)+)', lambda folded: 'expr: ' + ' '.join(folded[1].split()),
                  Path(ROOT, path).read_text(encoding='utf-8'))
    return [dict(re.findall(r'^ *(\w+): (.+)', rule, re.M))
            for rule in re.split(r'- (?=alert:)', text)[1:]]


def prose(annotation):
    """Turns the variables of a template into placeholders, and the paths of pages into links."""
    text = re.sub(r'\{\{ \$(?:labels\.)?(\w+).*?\}\}', r'*\1*', annotation.strip('"'))
    return re.sub(r'docs/(\w+/([\w-]+)\.md)', r'[\2](../\1)', text)


def conditions_table():
    source = Path(ROOT, 'src/server/status/conditions.cpp').read_text(encoding='utf-8')
    conditions = re.findall(r'\{Condition::\w+,\s*"(\w+)",\s*Effect::(\w+)', source)
    check(conditions, 'the table of conditions has moved')
    alerts = {name: rule['alert'] for rule in rules_in(RULE_FILES['Servers'])
              for names in re.findall(r'condition=~?"([\w|]+)"', rule['expr'])
              for name in names.split('|')}
    text = '| Condition | `/health` | Alert |\n|---|---|---|\n'
    for name, effect in conditions:
        check(name in alerts, f'no alert rule selects the condition {name}')
        text += f'| `{name}` | {503 if effect == "not_ready" else "Warning"} | `{alerts[name]}` |\n'
    return text


def alerts_page(notice):
    text = f"""# Alerts and conditions

{notice}

## Conditions

The metric `ipam_condition` is 1 for each condition that `/health` reports.
[Troubleshooting](../run/troubleshooting.md) has the causes and remedies.

{conditions_table()}"""
    for title, path in RULE_FILES.items():
        text += f'\n## {title}\n\nThese rules are in `{path}`.\n'
        for rule in rules_in(path):
            delay = f'after {rule["for"]}' if 'for' in rule else 'at once'
            text += (f'\n### `{rule["alert"]}`\n\n{prose(rule["summary"])}.\n'
                     f'{prose(rule["description"])}\nThe alert fires {delay}.\n\n'
                     f'```promql\n{rule["expr"]}\n```\n')
    return text
