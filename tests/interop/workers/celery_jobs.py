"""A Celery worker and a producer, with the Sentinels as their broker."""

import os
import time

import celery

BROKER = ";".join(f"sentinel://{address}" for address in os.environ["SENTINELS"].split(","))
app = celery.Celery("jobs", broker=BROKER, broker_transport_options={"master_name": os.environ["PRIMARY_NAME"]})


@app.task(name="work")
def work():
    print("done")


if os.fork() != 0:
    app.worker_main(["worker", "--pool", "solo", "--without-mingle", "--without-gossip"])
else:
    while True:
        try:
            work.delay()
        except celery.exceptions.OperationalError as error:
            print(repr(error))
        time.sleep(0.2)
