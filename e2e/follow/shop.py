"""A database of PostgreSQL, a collection of the same name, and the followers between them."""

import contextlib
import itertools
import json
import subprocess
from decimal import Decimal

from vecraft_client import DeadlineExceededError, VecraftClient

from program import LAUNCHER, TIMEOUT_S, Program, free_port, until

_numbers = itertools.count()


class Host(Program):
    """Its servers have the same port, so that followers find one after a restart."""

    def __init__(self, directory):
        super().__init__(directory)
        self.port = free_port()

    def standalone(self, *options, data="data"):
        return self.serve("--data", data, *options, port=self.port)


class Shop:
    def __init__(self, postgres, server, folder, options=""):
        self.postgres, self.server, self.folder = postgres, server, folder
        self.name = f"shop{next(_numbers)}"
        self.url = postgres.url(self.name)
        self.path = f"/v1/collections/{self.name}"
        self.client = VecraftClient(server.endpoint)
        self.followers = []
        with postgres.connect() as sql:
            sql.execute(f"CREATE DATABASE {self.name} {options}")

    def connect(self):
        return self.postgres.connect(self.name)

    def sql(self, statement):
        with self.connect() as connection:
            result = connection.execute(statement)
            return result.fetchall() if result.description else None

    def slot(self, expression):
        query = f"SELECT {expression} FROM pg_replication_slots WHERE database = '{self.name}'"
        return self.sql(query)[0][0]

    def command(self, name, *options, **how):
        source = ["--source", self.url] if name in ("run", "verify", "drop") else []
        return self.server.run("follow", name, self.name, *source, *options, **how)

    def refusal(self, *options, table="t"):
        return self.command("run", "--table", table, *options, code=2).stderr

    def obey(self, message):
        for statement in (line for line in message.splitlines() if line.endswith(";")):
            self.sql(statement)

    def problem(self, words):
        return until(lambda: words in (now := self.position().get("problem", "")) and now, words)

    def fail_over(self, standby):
        self.postgres = standby
        self.sql("SELECT pg_promote()")

    def follow(self, *options, table="t", timeout_s=5):
        command = [LAUNCHER, "follow", "run", self.name, "--source", self.url, "--table", table]
        command += ["--endpoint", self.server.endpoint, "--timeout-s", timeout_s, *options]
        with (self.folder / f"{self.name}.log").open("ab") as log:
            self.followers.append(subprocess.Popen(list(map(str, command)), stderr=log))
        return self.followers[-1]

    def stop(self):
        self.followers[-1].terminate()
        self.followers[-1].wait(TIMEOUT_S)
        until(lambda: not self.slot("active"), "the slot to be free")

    def log(self):
        return (self.folder / f"{self.name}.log").read_text()

    def lsn(self):
        """A position after all commits, which no round has published yet."""
        return self.sql("SELECT pg_logical_emit_message(true, 'test', '')::text")[0][0]

    def wait(self):
        lsn = self.lsn()

        def published():
            assert self.followers[-1].poll() is None, self.log()
            with contextlib.suppress(DeadlineExceededError):
                return self.client.wait_for_lsn(self.name, lsn, timeout=1)

        return until(published, "the follower")

    def position(self):
        answer = self.server.http.get(f"{self.path}-follow/vectors/position")
        return answer.json().get("metadata", {})

    def records(self, as_of=None, tenant=None):
        """By id, at a moment or once the follower has caught up."""
        return self._scroll({"as_of": str(as_of or self.wait())}, tenant)

    def present(self, tenant=None):
        return self._scroll({"consistency_level": "strong"}, tenant)

    def _scroll(self, body, tenant):
        body |= {"limit": 5000, "include": ["metadata", "vector"]}
        headers = {"X-Tenant": tenant} if tenant else {}
        found = {}
        while True:
            answer = self.server.http.post(
                f"{self.path}/vectors/scroll", json=body, headers=headers
            )
            assert answer.is_success, answer.text
            page = json.loads(answer.text, parse_float=Decimal)
            found |= {record["id"]: record for record in page["vectors"]}
            if not page.get("cursor"):
                return found
            body["cursor"] = page["cursor"]

    def assert_equal(self, rows="t"):
        """Returns the versions of the records."""
        records = self.records()
        query = f"SELECT id::text, jsonb_strip_nulls(to_jsonb(t))::text FROM {rows}"
        expected = {id: json.loads(row, parse_float=Decimal) for id, row in self.sql(query)}
        assert {id: record["metadata"] for id, record in records.items()} == expected
        return {id: record["version"] for id, record in records.items()}

    def close(self):
        self.client.close()
        for follower in self.followers:
            follower.kill()
            follower.wait()
        if self.followers:
            print(self.log())


def written(before, after):
    return {id for id in after if after[id] != before.get(id)}
