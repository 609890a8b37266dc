"""An ACL that names a host, with a second Muster as the upstream: host_acls_test.py BUILD."""
import contextlib
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from world import ALL, ALLOW, DENY, GROUP, PREFIXED, READ, TOPIC, World, acl, error_codes, wait_for

MUSTER = Path(sys.argv.pop(1), 'bin/muster')


class HostAcls(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in ('users', 'admin=admin-secret'), ('password', 'admin-secret'):
            (self.folder / name).touch(0o600)
            (self.folder / name).write_text(text)
        upstream = self.enterContext(self.serving(self.command(
            'upstream', 'authorizer.class.name=standard', f'sasl.users.file={self.folder}/users')))
        self.gateway = lambda name, *more: [*self.command(
            name, 'upstream.security.protocol=SASL_PLAINTEXT', 'upstream.sasl.mechanism=PLAIN',
            'upstream.sasl.username=admin', f'upstream.sasl.password.file={self.folder}/password',
            *more), '--upstream', upstream]

    def command(self, name, *settings):
        common = ('listener.bind=127.0.0.1:0', 'admin.bind=127.0.0.1:0', 'bind.store=memory',
                  'listener.security=SASL_PLAINTEXT', 'super.users=User:admin',
                  f'host.data_dir={self.folder / name}')
        return [MUSTER, 'serve', *(part for one in common + settings for part in ('--set', one))]

    @contextlib.contextmanager
    def serving(self, command):
        with tempfile.NamedTemporaryFile('w') as log:
            server = subprocess.Popen(command, stdout=log, stderr=log)
            try:
                def address():
                    text = Path(log.name).read_text()
                    self.assertIsNone(server.poll(), text)
                    return re.search(r'^listening on (\S+)\n', text, re.MULTILINE)
                wait_for('listener', address)
                yield address()[1]
            finally:
                server.terminate()
                server.wait()

    def test_it_refuses_its_principal_and_the_next_start_unless_overridden(self):
        world = World(self.enterContext(self.serving(self.gateway('first'))), None)
        world.create_users(['alice', 'bob', 'probe'])
        rights = [acl('User:' + world.name(user), (GROUP, PREFIXED, world.prefix), ALL, ALLOW)
                  for user in ('alice', 'bob')]
        with_host = acl('User:' + world.name('alice'), (TOPIC, PREFIXED, 't'), READ, DENY) | {
            'Host': '10.0.0.1', 'HostFilter': '10.0.0.1'}

        def describe(user):
            request = {'Groups': [world.name('group')]}
            return set(error_codes(world.connection(user).call('DescribeGroups', request, 5)))

        world.set_acls([*rights, with_host])
        self.assertEqual(describe('alice'), {30})
        self.assertNotIn(30, describe('bob'))
        self.assertTrue(world.connection('bob').call('Metadata', {'Topics': []})['Brokers'])
        with self.assertRaises((EOFError, ConnectionError)):
            world.connections.pop('alice').call('Metadata', {'Topics': []})

        second = subprocess.run(self.gateway('second'), capture_output=True, text=True, timeout=60)
        self.assertNotEqual(second.returncode, 0)
        self.assertRegex(second.stderr, 'from 10.0.0.1 .* set upstream.acls.allow.hosts=true')
        with self.serving(self.gateway('third', 'upstream.acls.allow.hosts=true')) as address:
            self.assertRegex(address, r'^127\.0\.0\.1:\d+$')

        world.set_acls(rights)
        self.assertNotIn(30, describe('alice'))
        self.assertTrue(world.connection('alice').call('Metadata', {'Topics': []})['Brokers'])


if __name__ == '__main__':
    unittest.main(warnings='ignore')
