// The member program for KafkaJS and @platformatic/kafka. ../steering/group.py describes its arguments and output.
import { setTimeout as sleep } from 'node:timers/promises'

const [client, groupProtocol, bootstrap, groupId, metadataMs, ...names] = process.argv.slice(2)
const metadata = metadataMs === '0' ? {} : { metadataMaxAge: Number(metadataMs) }

async function work (name, partition, offset) {
  console.log(`read ${name} ${partition} ${offset}`)
  await sleep(50)
}

function end (name, why) {
  console.error(`${name} has ended:`, why)
  process.exit(1)
}

async function kafkajs (clientId) {
  const { Kafka } = (await import('kafkajs')).default
  const consumer = new Kafka({ brokers: [bootstrap], clientId }).consumer({ groupId, ...metadata })
  // After a retriable error, KafkaJS restarts the consumer by itself.
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || end(clientId, payload.error))
  await consumer.connect()
  await consumer.subscribe({ topic: groupId, fromBeginning: true })
  await consumer.run({ eachMessage: ({ partition, message }) => work(clientId, partition, message.offset) })
}

async function platformatic (clientId) {
  const { Consumer } = await import('@platformatic/kafka')
  const consumer = new Consumer({ bootstrapBrokers: [bootstrap], clientId, groupId, groupProtocol, ...metadata })
  const stream = await consumer.consume({ topics: [groupId], mode: 'committed', fallbackMode: 'earliest' })
  for await (const { partition, offset } of stream) await work(clientId, partition, offset)
  end(clientId, 'its stream was closed')
}

for (const name of names) ({ kafkajs, platformatic })[client](name).catch(error => end(name, error))
