"""A consumer with librdkafka. ForeignConsumer.java describes its arguments."""
import json
import sys
import time

from confluent_kafka import Consumer

brokers, group, topics, settings = sys.argv[1:]
consumer = Consumer(
    {"bootstrap.servers": brokers, "group.id": group, "auto.offset.reset": "earliest", **json.loads(settings)}
)
consumer.subscribe(topics.split(","))
while True:
    message = consumer.poll(1)
    if message is None:
        continue
    if message.error():
        print(message.error(), flush=True)
    elif message.value().startswith(b"sleep "):
        time.sleep(int(message.value().split()[1]))
