#!/usr/bin/env python3
"""Stands in for ssh: runs the command on this machine, and slows down large transfers, mostly on the fake clock.

$TOP/transfers gets a line for each. With STALLS_AFTER, only time passes after so many bytes.
While $TOP/paused exists, a large transfer waits, and leaves the fake clock alone.
"""
import os
import subprocess
import sys
import threading
import time

STEP_SIZE = 100_000
STALLS_AFTER = int(os.environ.get("STALLS_AFTER", sys.maxsize))


def take_time():
    while os.path.exists(os.environ["TOP"] + "/paused"):
        time.sleep(0.05)
    subprocess.run(["pass_time", "20"], check=True)
    time.sleep(0.15)  # Git updates its meter once a second, on the real clock


def copy(source, target, direction):
    size = steps = 0
    while data := os.read(source, STEP_SIZE):
        target.write(data)
        target.flush()
        size += len(data)
        while size // STEP_SIZE > steps or size > STALLS_AFTER:
            if steps == 0:
                with open(os.environ["TOP"] + "/transfers", "a") as transfers:
                    print(direction, file=transfers)
            steps += 1
            take_time()
    target.close()


server = subprocess.Popen(["sh", "-c", sys.argv[-1]], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
threading.Thread(target=copy, args=(0, server.stdin, "upload"), daemon=True).start()
copy(server.stdout.fileno(), sys.stdout.buffer, "download")
os._exit(server.wait())
