"""The same random heartbeats to Kafka and to Muster, their answers side by side, field by field.

compare.py KAFKA_PORT MUSTER_PORT FIRST_SEED COUNT [LINES]   run.sh starts both servers.

A script is one streams group: members join, own, leave, change processes and instances, report
offsets, send what is wrong; topics come and grow. It ends where the two may differ (docs/protocol-differences.md
says why): after an error that only Kafka 4.4.0 has for members with an endpoint, and after one
member has come with another's instance id. The first other difference is told, with the last LINES
heartbeats.
"""
import random
import sys
import time

from wire import Server, describe, heartbeat

NOBODYS = {'A': {}, 'S': {}, 'W': {}}
START_ANEW = (25, 69, 110)      # unknown member, unknown group, fenced epoch
OF_ANOTHER = (82, 111)          # fenced instance, unreleased instance
TOPIC_PROBLEMS = (1, 2)


def topologies(a, b, x, of, pick):
    """By kind: whether members may have endpoints, and the sub-topologies."""
    log, more = of('log'), of('more')
    plain = {'id': '0', 'sources': [a]}
    return [
        (True, [plain]),
        (True, [{**plain, 'changelogs': [(log, 0)]}]),
        (True, [{**plain, 'sinks': [of('r')]},
                {'id': '1', 'repartition': [(of('r'), 0)], 'changelogs': [(log, 0)]}]),
        (True, [plain, {'id': '1', 'sources': [b], 'changelogs': [(log, 0)]}]),
        (False, [{'id': '0', 'sources': [a, x]}]),
        (False, [{'id': '0', 'sources': [a, b], 'together': [([0, 1], [])]},
                 {'id': '1', 'sources': [b]}]),
        (True, [{**plain, 'sinks': [of('r1')]},
                {'id': '1', 'repartition': [(of('r1'), 0)], 'sinks': [of('r2')],
                 'changelogs': [(log, 0)]},
                {'id': '2', 'sources': [b], 'repartition': [(of('r2'), 0)],
                 'changelogs': [(more, 0), (of('last'), 0)], 'together': [([0], [0])]}]),
        (False, [{'id': '10', 'sources': [a], 'sinks': [of('r')]},
                 {'id': '2', 'repartition': [(of('r'), pick([3, 5]))], 'changelogs': [(log, 0)]}]),
        (False, [{'id': '0', 'repartition': [(of('r'), 0)], 'sinks': [of('r')]}]),
        (True, [{**plain, 'changelogs': [(log, 0)]},
                {'id': '1', 'sources': [a, b], 'changelogs': [(more, 0)]},
                {'id': '2', 'sources': [b]}]),
        (False, [{**plain, 'together': [([0, 3], [])]}]),
    ]


class Client:
    def __init__(self, pick):
        self.epoch = self.previous = self.endpoint_epoch = 0
        self.owned = NOBODYS
        self.process = pick(['p0', 'p1', 'p2'])
        self.instance = None

    def start_anew(self):
        self.epoch, self.owned, self.endpoint_epoch = 0, NOBODYS, 0

    def learn(self, answer):
        self.previous, self.epoch = self.epoch, answer['epoch']
        self.endpoint_epoch = answer['endpoint epoch']
        if answer['A'] is not None:
            self.owned = {role: {of: list(tasks) for of, tasks in answer[role].items()}
                          for role in 'ASW'}


class Script:
    def __init__(self, seed, servers):
        self.random = random.Random(seed)
        self.servers = servers
        self.group = f'g{seed}-{int(time.time() * 10) % 1000000}'
        self.clients = {}
        self.log = []
        self.x_is_there = False
        self.steps = 0
        self.prepare()

    def one_in(self, count): return self.random.randrange(count) == 0

    def both(self, ask): return [ask(server) for server in self.servers]

    def prepare(self):
        pick = self.random.choice
        self.a, self.b, self.x = (f'{self.group}-{name}' for name in 'abx')
        self.a_size = pick([2, 3, 4])
        made = [(self.a, self.a_size), (self.b, pick([2, 3]))]
        self.both(lambda server: server.create_topics(made))
        kinds = topologies(self.a, self.b, self.x, lambda name: f'{self.group}-{name}', pick)
        self.endpoints, self.subtopologies = pick(kinds)
        self.topology = {'epoch': pick([0, 0, 1]), 'subtopologies': self.subtopologies}
        self.set_config('streams.num.standby.replicas', str(pick([0, 0, 1, 2])))
        if self.one_in(4):
            self.set_config('streams.rack.aware.assignment.tags', 'zone,rack')
        time.sleep(0.25)

    def set_config(self, name, value):
        self.both(lambda server: server.set_group_config(self.group, name, value))

    def join(self, ask, client, number):
        pick = self.random.choice
        ask.update(epoch=0, topology=self.topology, timeout=pick([60000, 300000]), owned={},
                   process=client.process)
        if self.endpoints and self.one_in(3):
            ask['endpoint'] = (pick(['host0', 'host1']), 80)
        if self.one_in(4):
            ask['tags'] = {'zone': pick(['z0', 'z1'])}
        if self.one_in(4):
            ask['offsets'] = [(pick('012'), task, self.random.randrange(100))
                              for task in range(self.random.randrange(4))]
            ask['end_offsets'] = [('0', 0, 7)]
        if self.one_in(6):
            ask['rack'] = pick(['r0', 'r1'])
        if self.one_in(5):
            client.instance = f'i{number if self.random.randrange(6) else pick([0, 1, 2])}'
        if client.instance:
            ask['instance'] = client.instance
        if self.one_in(8):
            ask['topology'] = {**self.topology, 'epoch': self.topology['epoch'] + pick([-1, 1])}
        if self.one_in(12):
            other = self.subtopologies + [{'id': '9', 'sources': [self.b]}]
            ask['topology'] = {**self.topology, 'subtopologies': other}
        if self.one_in(15):
            ask['owned'] = None
        if self.one_in(15):
            ask['timeout'] = -1

    def say_what_it_owns(self, ask, client):
        choice = self.random.randrange(12)
        if choice < 6:
            ask['owned'] = client.owned
        elif choice == 6:
            ask['owned'] = {}
        elif choice == 7:
            ask['owned'] = {'A': {'0': [0]}}
        elif choice == 8:
            ask['owned'] = {'A': {'0': [self.random.randrange(6)]}, 'W': {'1': [0]}}

    def go_on(self, ask, client):
        pick = self.random.choice
        if client.instance:
            ask['instance'] = client.instance
        self.say_what_it_owns(ask, client)
        what = self.random.randrange(20)
        if what == 1:
            ask['epoch'] = client.epoch + 1
        elif what == 2:
            ask['epoch'] = client.previous
        elif what == 3:
            ask.update(epoch=-1, shutdown=self.one_in(3))
        elif what in (4, 12):
            ask['epoch'] = -2 if what == 4 else -3
        elif what == 5:
            client.process = ask['process'] = pick(['p0', 'p1', 'p2'])
        elif what == 6:
            twice = [('0', 0, 1)] if self.one_in(4) else []
            ask['offsets'] = [('0', task, self.random.randrange(100))
                              for task in range(self.random.randrange(3))] + twice
        elif what == 7:
            ask['shutdown'] = self.one_in(4)
        elif what == 8:
            ask['timeout'] = pick([50000, 70000])
        elif what == 9 and self.endpoints:
            ask['endpoint'] = (pick(['host0', 'host1']), 81)
        elif what == 10:
            ask['instance'] = pick([None, None, 'i7'])
        elif what == 11 and self.one_in(3):
            ask['topology'] = self.topology

    def change_topics(self):
        if not self.x_is_there and self.one_in(12):
            self.x_is_there = True
            self.both(lambda server: server.create_topics([(self.x, 2)]))
            self.log.append(f'{self.x} is there')
            time.sleep(0.3)
        if self.one_in(40):
            self.a_size += 1
            self.both(lambda server: server.add_partitions(self.a, self.a_size))
            self.log.append(f'{self.a} has {self.a_size} partitions')
            time.sleep(0.3)

    def wait_for_internal_topics(self):
        names = sorted({name for of in self.subtopologies
                        for name, _ in of.get('changelogs', []) + of.get('repartition', [])})
        for _ in range(50):
            if all(self.both(lambda server: server.has_topics(names))):
                break
            time.sleep(0.1)
        time.sleep(0.2)  # until the coordinators have heard of it

    # What ended the script; nothing: it goes on.
    def step(self):
        number = self.random.randrange(5)
        client = self.clients.setdefault(number, Client(self.random.choice))
        ask = {'group': self.group, 'member': f'm{number}', 'epoch': client.epoch,
               'endpoint_epoch': self.random.choice([0] + 2 * [client.endpoint_epoch])}
        if client.epoch == 0 or self.one_in(20):
            self.join(ask, client, number)
        else:
            self.go_on(ask, client)
        version = self.random.choice([0, 1, 1, 1])
        self.change_topics()
        kafkas, musters = self.both(lambda server: heartbeat(server, version, ask))
        self.steps += 1
        self.log.append(f'v{version} {ask} -> {kafkas}')
        problems = {code for code, _ in musters['status'] or []}
        if 3 in problems:
            self.wait_for_internal_topics()
        if kafkas['error'] == -1 and musters['error'] == 0 and problems & set(TOPIC_PROBLEMS):
            return 'endpoint with missing or wrong topics'
        if kafkas != musters:
            return {field: (kafkas[field], musters.get(field)) for field in kafkas
                    if kafkas[field] != musters.get(field)}
        return self.follow(client, ask, kafkas)

    def follow(self, client, ask, answer):
        if answer['error'] in OF_ANOTHER:
            return "another's instance id"
        if answer['error'] in START_ANEW:
            client.start_anew()
            if self.one_in(2):
                client.instance = None
        elif answer['error'] == 0 and ask['epoch'] < 0:
            client.start_anew()
        elif answer['error'] == 0:
            client.learn(answer)
        return None

    def run(self):
        for _ in range(self.random.randrange(15, 45)):
            ended = self.step()
            if ended:
                return ended
        time.sleep(0.02)
        kafkas, musters = self.both(lambda server: describe(server, self.group))
        differ = {part: (kafkas[part], musters[part]) for part in kafkas
                  if kafkas[part] != musters[part]}
        return differ or None


def main():
    kafka, muster, first, count = (int(word) for word in sys.argv[1:5])
    lines = int(sys.argv[5]) if len(sys.argv) > 5 else 3
    servers = [Server(kafka), Server(muster)]
    for _ in range(10):  # until the coordinator is there
        for server in servers:
            server.find_coordinator('g')
        time.sleep(0.5)
    heartbeats = different = 0
    ended = {}
    for seed in range(first, first + count):
        script = Script(seed, servers)
        end = script.run()
        heartbeats += script.steps
        if isinstance(end, str):
            ended[end] = ended.get(end, 0) + 1
        elif end:
            different += 1
            print(f'seed {seed}', *script.log[-lines:], f'Kafka, Muster: {end}', sep='\n  ')
    print(f'{count} scripts, {heartbeats} heartbeats, {different} differ; ended early: {ended}')
    sys.exit(1 if different else 0)


main()
