"""A consumer with kafka-python. ForeignConsumer.java describes its arguments."""
import json
import sys
import time

from kafka import KafkaConsumer

brokers, group, topics, settings = sys.argv[1:]
consumer = KafkaConsumer(
    *topics.split(","),
    bootstrap_servers=brokers,
    group_id=group,
    auto_offset_reset="earliest",
    # This version cannot detect the version of a Kafka 4 broker.
    api_version=(2, 5, 0),
    **json.loads(settings),
)
for message in consumer:
    if message.value.startswith(b"sleep "):
        time.sleep(int(message.value.split()[1]))
