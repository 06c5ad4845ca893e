"""A real PostgreSQL in a temporary folder."""

import contextlib
import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import psycopg

from program import free_port, until

# PostgreSQL refuses to run as root.
USER = "nobody" if os.geteuid() == 0 else None


class Postgres:
    def __init__(self, programs, prepared=True, primary=None):
        """With a primary, it is a standby of that."""
        self.programs = programs
        self.folder = Path(tempfile.mkdtemp(prefix="vecraft-postgres-"))
        if USER:
            shutil.chown(self.folder, USER)
        self.data = self.folder / "data"
        self.port = free_port()
        if primary:
            self.run("pg_basebackup", "-D", self.data, "-d", primary.url(), "-RNc", "fast")
        else:
            self.run("initdb", "-D", self.data, "-U", "postgres", "-E", "UTF8", "--no-locale", "-N")
        with (self.data / "postgresql.conf").open("a") as settings:
            settings.write(f"port = {self.port}\nunix_socket_directories = ''\n")
            if prepared:
                settings.write("wal_level = logical\nmax_slot_wal_keep_size = 10GB\n")
                settings.write("max_replication_slots = 100\n")
        self.start()

    def run(self, program, *arguments):
        command = [self.programs / program, *map(str, arguments)]
        done = subprocess.run(command, cwd=self.folder, user=USER, capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def start(self):
        self.process = None

        def answers():
            # After a kill it refuses to start until the last of its former processes has ended.
            if self.process is None or self.process.poll() is not None:
                with (self.folder / "log").open("a") as log:
                    command = [self.programs / "postgres", "-D", self.data]
                    self.process = subprocess.Popen(command, cwd=self.folder, user=USER, stderr=log)
            with contextlib.suppress(psycopg.OperationalError), self.connect():
                return True

        until(answers, "PostgreSQL")

    def stop(self, how=signal.SIGINT):
        self.process.send_signal(how)
        self.process.wait(120)

    def url(self, database="postgres", user="postgres"):
        return f"postgresql://{user}@127.0.0.1:{self.port}/{database}"

    def connect(self, database="postgres"):
        return psycopg.connect(self.url(database), autocommit=True)

    def configure(self, **settings):
        with self.connect() as sql:
            for name, value in settings.items():
                sql.execute(f"ALTER SYSTEM SET {name} = '{value}'")
            sql.execute("SELECT pg_reload_conf()")

        def applied():
            with self.connect() as sql:
                shown = {name: sql.execute(f"SHOW {name}").fetchone()[0] for name in settings}
            return shown == settings

        until(applied, "the settings")

    def close(self):
        self.stop(signal.SIGQUIT)
        shutil.rmtree(self.folder)
