"""What the follower checks before it changes anything."""

import shutil
import subprocess
from contextlib import closing

from postgres import USER, Postgres
from program import until
from shop import Shop


def test_the_printed_sql_is_all_that_a_new_server_lacks(programs, server, tmp_path):
    with closing(Postgres(programs, False)) as own, closing(Shop(own, server, tmp_path)) as shop:
        shop.sql("""
            CREATE ROLE app LOGIN; CREATE SCHEMA s; CREATE TABLE s.t (id int PRIMARY KEY, org text);
            ALTER TABLE s.t REPLICA IDENTITY NOTHING, ENABLE ROW LEVEL SECURITY;
            INSERT INTO s.t VALUES (1, 'a'), (2, 'a')""")
        shop.url = own.url(shop.name, "app")
        message = shop.refusal("--tenant-column", "org", table="s.t")
        assert "max_slot_wal_keep_size" in message
        assert server.http.get(shop.path).status_code == 404
        shop.sql("UPDATE s.t SET org = org")
        shop.obey(message)
        own.stop()
        own.start()
        shop.follow("--tenant-column", "ORG", table="S.T")
        assert set(shop.records(tenant="a")) == {"1", "2"}

        shop.sql("ALTER ROLE app NOBYPASSRLS; UPDATE s.t SET org = org")
        until(lambda: "BYPASSRLS" in shop.position().get("problem", ""))
        assert shop.client.tenant("a").count(shop.name) == 2
        shop.sql("ALTER ROLE app BYPASSRLS; DELETE FROM s.t WHERE id = 1")
        assert set(shop.records(tenant="a")) == {"2"}
        assert "another follower reads" in shop.command("drop", code=1).stderr
        shop.stop()
        shop.obey(shop.command("drop", code=1).stderr)
        shop.command("drop")


def test_a_full_identity_with_a_generated_column_breaks_no_update(shop):
    shop.sql("""
        CREATE TABLE t (id int PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (2 * n) STORED);
        ALTER TABLE t REPLICA IDENTITY FULL; INSERT INTO t VALUES (1, 1)""")
    if int(shop.sql("SHOW server_version_num")[0][0]) >= 180000:
        shop.obey(shop.refusal())
    shop.follow()
    shop.wait()
    shop.sql("UPDATE t SET n = 2")
    shop.assert_equal()


def test_mistakes_are_named(shop):
    shop.sql("CREATE TABLE t (id int, day date, text text)")
    assert "no table nothing" in shop.refusal(table="nothing")
    assert "no primary key" in shop.refusal()
    shop.sql("ALTER TABLE t ADD PRIMARY KEY (id)")
    assert "but id, day, text" in shop.refusal("--text", "body")
    assert "would replace the column" in shop.refusal("--text", "day")
    assert "--where: " in shop.refusal("--where", "price > 1")
    partial = "FOR TABLE t WHERE (id > 1) WITH (publish = 'insert')"
    shop.sql(f"CREATE PUBLICATION vecraft_{shop.name} {partial}")
    shop.obey(shop.refusal())
    shop.server.call("PUT", shop.path, {})
    shop.client.upsert(shop.name, [{"id": "mine", "metadata": {"a": 1}}])
    assert "is not empty" in shop.refusal()
    assert shop.slot("count(*)") == 0
    shop.command("rescan")
    shop.follow()
    assert shop.records() == {}


def test_another_postgres_is_followed_only_after_rescan(shop, private_shop):
    for each in (shop, private_shop):
        each.sql(f"CREATE TABLE t (id text PRIMARY KEY); INSERT INTO t VALUES ('{each.name}')")
    shop.follow()
    shop.wait()
    shop.stop()
    shop.url = private_shop.url
    assert "another PostgreSQL" in shop.refusal()
    shop.command("rescan")
    shop.follow()
    until(lambda: shop.position()["state"] == "following")
    assert set(shop.records(shop.position()["as_of"])) == {private_shop.name}


def test_connection_strings_of_psql_work_or_the_part_that_does_not_is_named(shop):
    shop.sql("CREATE TABLE t (id int)")
    port, plain = shop.postgres.port, shop.url
    for url, answer in {
        f"postgres://?host=127.0.0.1&port={port}&dbname={shop.name}&user=postgres&keepalives=1"
        "&target_session_attrs=read-write&gssencmode=disable": "no primary key",
        f"host = 127.0.0.1 port={port} user=postgres dbname='{shop.name}'": "no primary key",
        f"{plain}?sslcrl=a": "the parameter sslcrl is not supported",
        "postgresql://%2Fno%2Fwhere/shop": "Unix socket",
    }.items():
        shop.url = url
        assert answer in shop.refusal()


def test_a_client_key_may_have_any_usual_form(private_shop):
    shop, data = private_shop, private_shop.postgres.data

    def openssl(command):
        subprocess.run(["openssl", *command.split()], cwd=data, check=True, capture_output=True)

    curve = "ec -pkeyopt ec_paramgen_curve:P-256"
    for name, kind in (("server", curve), ("ec", curve), ("rsa", "rsa:2048")):
        names = f"-subj /CN=app/O={name} -addext subjectAltName=IP:127.0.0.1"
        openssl(f"req -x509 -newkey {kind} -nodes -keyout {name}.key -out {name}.crt {names}")
    openssl("pkey -in ec.key -traditional -out ec.sec1")
    openssl("pkey -in rsa.key -traditional -out rsa.pkcs1")
    openssl("pkey -in ec.key -aes256 -passout pass:s3cr3t -out ec.secret")
    (data / "ca.crt").write_text((data / "ec.crt").read_text() + (data / "rsa.crt").read_text())
    if USER:
        shutil.chown(data / "server.key", USER)
    (data / "pg_hba.conf").write_text("host all postgres all trust\nhostssl all app all cert\n")
    shop.postgres.configure(ssl="on", ssl_ca_file="ca.crt")
    shop.sql("CREATE ROLE app LOGIN SUPERUSER; CREATE TABLE t (id int PRIMARY KEY)")

    def url(key, authority="server"):
        files = f"sslcert={data}/{key.split('.')[0]}.crt&sslkey={data}/{key}"
        trust = f"sslmode=verify-full&sslrootcert={data}/{authority}.crt"
        return f"{shop.postgres.url(shop.name, 'app')}?{trust}&{files}"

    shop.url = url("ec.secret")
    assert "is encrypted" in shop.refusal()
    shop.url = url("ec.key", authority="rsa")
    assert "SSL error" in shop.command("run", "--table=t", code=1).stderr
    shop.url = url("ec.sec1")
    shop.follow()
    shop.sql("INSERT INTO t VALUES (1)")
    shop.assert_equal()
    for source in (url("ec.key"), url("rsa.pkcs1"), url("ec.secret") + "&sslpassword=s3cr3t"):
        shop.server.run("follow", "verify", shop.name, env={"VECRAFT_SOURCE": source})


def test_tls_is_as_the_url_says_and_the_password_shows_nowhere(private_shop, tmp_path):
    shop, data, password = private_shop, private_shop.postgres.data, "s3cr3t/&"
    for name in ("server", "other"):
        command = f"openssl req -x509 -newkey rsa:2048 -nodes -keyout {name}.key -out {name}.crt"
        command += " -subj /CN=test -addext subjectAltName=IP:127.0.0.1"
        subprocess.run(command.split(), cwd=data, check=True, capture_output=True)
    if USER:
        shutil.chown(data / "server.key", USER)
    rules = "host all postgres all trust\nhostssl all app all scram-sha-256\n"
    (data / "pg_hba.conf").write_text(rules)
    shop.postgres.configure(ssl="on")
    shop.sql(f"CREATE ROLE app LOGIN SUPERUSER PASSWORD '{password}'")
    shop.sql("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)")
    shop.url = shop.postgres.url(shop.name, "app:s3cr3t")
    shown = shop.refusal()
    assert "--password-file" in shown
    plain = shop.postgres.url(shop.name, "app")
    shop.url = f"{plain}?sslmode=require&sslrootcert={data}/other.crt"
    shown += shop.command("run", "--table=t", code=1, env={"PGPASSWORD": password}).stderr
    assert "SSL error" in shown
    shop.url = f"{plain}?sslmode=verify-full&sslrootcert={data}/server.crt"
    (tmp_path / "password").write_text(password + "\r\n")
    shop.follow("--password-file", tmp_path / "password")
    shop.assert_equal()
    assert "s3cr3t" not in shown + shop.log() + str(shop.position())
