"""Sends raw requests and reads event streams, which the client of the harness cannot do."""
import http.client
import json
import socket
import threading

from harness import check, check_equal


def raw(port, request, seconds_max=30):
    """What the server answers to these bytes, until it closes or the time is over."""
    with socket.create_connection(('127.0.0.1', port), timeout=seconds_max) as connection:
        try:
            connection.sendall(request)
            answer = b''
            while chunk := connection.recv(65536):
                answer += chunk
            return answer
        except (ConnectionResetError, BrokenPipeError):
            return answer


class Watcher:
    """One client of GET /watch. Remembers every event; go_on() moves it to another node."""

    def __init__(self, node):
        self.seen = []       # (revision, changes)
        self.last_id = None
        self.error = None    # an "error" event
        self.go_on(node)

    def go_on(self, node):
        self.connection = http.client.HTTPConnection('127.0.0.1', node.http_port, timeout=60)
        headers = {} if self.last_id is None else {'Last-Event-ID': self.last_id}
        self.connection.request('GET', '/api/v1/watch', headers=headers)
        answer = self.connection.getresponse()
        check_equal(answer.status, 200, f'GET /watch on node {node.id} since {self.last_id}')
        check_equal(answer.getheader('Content-Type'), 'text/event-stream; charset=utf-8', 'type')
        self.thread = threading.Thread(target=self.read, args=(answer,), daemon=True)
        self.thread.start()

    def read(self, answer):
        event = {}
        try:
            while line := answer.readline():
                text = line.decode().rstrip('\n')
                if text:
                    name, _, value = text.partition(':')
                    event[name] = value.removeprefix(' ')
                    continue
                # Only now is it whole: what came of a cut one is dropped, and comes again.
                if 'event' in event:
                    self.error = event['data']
                elif 'data' in event:
                    body = json.loads(event['data'])
                    check_equal(str(body['revision']), event['id'], 'revision of an event')
                    self.seen.append((body['revision'], body['changes']))
                if 'id' in event:
                    self.last_id = event['id']
                event = {}
        except (OSError, http.client.HTTPException):
            pass  # its node was killed

    def wait_end(self):
        self.thread.join(60)
        check(not self.thread.is_alive(), 'the watch of a killed node has not ended')

    def revisions(self):
        return [revision for revision, _ in self.seen]
