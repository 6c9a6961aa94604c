"""Checks the health that a node reports, and its conditions."""
import re

from harness import check, wait_until
from harness.metrics import scrape


def health(node):
    with node.connected() as client:
        return client.request('GET', '/health')


def conditions(node):
    """Maps the name of every condition to whether it is active."""
    samples = re.findall(r'^ipam_condition{condition="(\w+)"} ([01])$', scrape(node), re.M)
    return {name: number == '1' for name, number in samples}


def expect_condition(node, name, status, words):
    """Waits until the metric, /health and the log all report the condition."""
    def is_reported():
        response = health(node)
        text = response.json().get('detail' if status == 503 else 'warning', '')
        return conditions(node)[name] and response.status == status and words in text
    wait_until(f'node {node.id} reports {name} with {status} and "{words}"', is_reported)
    wait_until(f'node {node.id} logs "{words}"', lambda: words in node.process.log())


def expect_no_condition(node):
    wait_until(f'node {node.id} reports nothing', lambda: not any(conditions(node).values()))
    check('warning' not in node.get('/health').json(), f'node {node.id} still has a warning')
