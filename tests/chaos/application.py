"""A small shop, which records what its clients experience.

Buyers use the writer port and visitors the reader port, each with a pooled connection to any node.
A batch job runs beside them. Like a real application, the shop retries after a conflict, connects
again after an error, and has its own timeouts.
"""

import contextlib
import itertools
import random
import socket
import ssl
import threading
import time

import pymysql

from checks import SLOW_REQUEST, Purchase, Setback

WRITER_PORT, READER_PORT = 3307, 3308
CLIENTS = {"writes": 6, "reads": 6}
CUSTOMERS, PRODUCTS = 64, 20_000
# Seconds between two requests of a client. With half of that, four nodes and a migration saturate
# two cores, and requests are slow without any fault.
THINK_TIME = 0.5
CONNECTION_LIFETIME = (5, 15)  # Seconds, at least and at most.
ATTEMPTS = 5
CONFLICTS = {1020, 1213}  # The errors after which the guide says to repeat the transaction.
CONNECTION_UNUSABLE = {1047, 1290, 1927}  # With these, a pool discards the connection.

SCHEMA = f"""
    CREATE TABLE customer (id INT PRIMARY KEY, spent BIGINT NOT NULL);
    CREATE TABLE product (id INT PRIMARY KEY, price INT NOT NULL, description VARCHAR(100));
    CREATE TABLE article (id INT PRIMARY KEY, words INT NOT NULL, title VARCHAR(100));
    CREATE TABLE stock (id INT PRIMARY KEY, quantity INT NOT NULL);
    CREATE TABLE purchase (id BIGINT PRIMARY KEY, customer INT NOT NULL REFERENCES customer (id),
                           total INT NOT NULL);
    CREATE TABLE item (id BIGINT AUTO_INCREMENT PRIMARY KEY, price INT NOT NULL,
                       purchase BIGINT NOT NULL REFERENCES purchase (id) ON DELETE CASCADE,
                       product INT NOT NULL REFERENCES product (id));
    CREATE TABLE report (product INT PRIMARY KEY, revenue BIGINT NOT NULL);
    INSERT INTO customer SELECT seq, 0 FROM seq_1_to_{CUSTOMERS};
    INSERT INTO product SELECT seq, seq % 100, SHA2(seq, 256) FROM seq_1_to_{PRODUCTS};
    INSERT INTO article SELECT * FROM product;
    INSERT INTO stock SELECT seq, 0 FROM seq_1_to_{PRODUCTS}"""
SUM_OF_NUMBERS = sum(product % 100 for product in range(1, PRODUCTS + 1))

# Counts the customers and purchases whose sums are wrong, as they are after half a transaction.
BROKEN_SUMS = """
    SELECT (SELECT COUNT(*) FROM {0}.customer c WHERE spent <>
              (SELECT IFNULL(SUM(total), 0) FROM {0}.purchase WHERE customer = c.id)) +
           (SELECT COUNT(*) FROM {0}.purchase p WHERE NOT total <=>
              (SELECT SUM(price) FROM {0}.item WHERE purchase = p.id))"""


def execute(connection, statement, *values):
    with connection.cursor() as cursor:
        cursor.execute(statement, values or None)
        return cursor.fetchall()


def error_number(error):
    return error.args[0] if error.args else 0


class Application:
    def __init__(self, cluster):
        self.password = cluster.skep("credentials", "app", "--password-only").strip()
        self.addresses = [machine.address for machine in cluster.machines()]
        self.purchases = {}  # By ID.
        self.wrong_answers = []
        self.created_at = None
        self._tls = ssl.create_default_context(cafile=cluster.ca_file)
        self._ids = itertools.count(1)
        self._setbacks = []
        self._waiting_since = {}  # By group and client.
        self._may_start = threading.Event()
        self._stopping = threading.Event()

    def start(self):
        with self.connect(WRITER_PORT) as connection:
            for statement in SCHEMA.split(";"):
                execute(connection, statement)
        self.created_at = time.time()
        self._may_start.set()
        clients = [("batch", 0, WRITER_PORT, self._run_batch_job, 15)]
        for number in range(CLIENTS["writes"]):
            clients.append(("writes", number, WRITER_PORT, self._buy, THINK_TIME))
        for number in range(CLIENTS["reads"]):
            clients.append(("reads", number, READER_PORT, self._browse, 1.5 * THINK_TIME))
        for client in clients:
            threading.Thread(target=self._run_client, args=client, daemon=True).start()

    def stop(self):
        self._stopping.set()
        self._may_start.set()

    def is_stopped(self):
        return self._stopping.is_set()

    @contextlib.contextmanager
    def paused(self):
        """Lets the requests in progress end, and starts no others meanwhile."""
        self._may_start.clear()
        try:
            time.sleep(0.1)
            while self._waiting_since:
                time.sleep(0.1)
            yield
        finally:
            self._may_start.set()

    def setbacks(self, since):
        """Returns the requests that were slow or have failed, and those that are slow so far."""
        now = time.time()
        pending = [
            Setback(group, client, start, now, "no answer yet")
            for (group, client), start in self._waiting_since.copy().items()
            if now - start >= SLOW_REQUEST
        ]
        return [each for each in self._setbacks if each.end >= since] + pending

    def connect(self, port, addresses=None):
        """Tries the nodes in random order, as drivers do with a list of hosts."""
        addresses = addresses or self.addresses
        for address in random.sample(addresses, len(addresses)):
            try:
                return self._connect(address, port)
            except (OSError, pymysql.Error) as error:
                last_error = error
        raise pymysql.OperationalError(2003, f"cannot connect: {last_error}")

    def buy_at(self, address):
        """Makes one purchase through a node that the clients do not know, and returns it."""
        with self.connect(WRITER_PORT, [address]) as connection:
            return retry_conflicts(connection, self._buy)

    def _connect(self, address, port):
        stream = socket.create_connection((address, port), timeout=2)
        # Notices within 10 s that the node has vanished, as the guide recommends.
        stream.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 5)
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, 1)
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 10_000)
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection = pymysql.Connection(
            host=address,
            user="app",
            password=self.password,
            database="app",
            ssl=self._tls,
            autocommit=True,
            read_timeout=5,
            defer_connect=True,
        )
        connection.connect(stream)
        # PyMySQL has no separate timeout for the handshake. This one exceeds a lock wait.
        connection._read_timeout = 60
        return connection

    def _run_client(self, group, number, port, request, think_time):
        connection, expiry = None, 0
        while not self._stopping.wait(think_time * random.uniform(0.5, 1.5)):
            self._may_start.wait()
            start = self._waiting_since[group, number] = time.time()
            failure = ""
            try:
                if connection and (start > expiry or not is_alive(connection)):
                    connection = discard(connection)
                if not connection:
                    connection = self.connect(port)
                    expiry = start + random.uniform(*CONNECTION_LIFETIME)
                retry_conflicts(connection, request)
            except pymysql.Error as error:
                failure = str(error)[:120]
                if connection and not can_be_reused(connection, error):
                    connection = discard(connection)
            if failure or time.time() - start >= SLOW_REQUEST:
                self._setbacks.append(Setback(group, number, start, time.time(), failure))
            del self._waiting_since[group, number]
        if connection:
            discard(connection)

    def _buy(self, connection):
        number, customer = next(self._ids), random.randint(1, CUSTOMERS)
        products = random.sample(range(1, PRODUCTS + 1), random.randint(1, 3))
        connection.begin()
        prices = execute(connection, "SELECT id, price FROM product WHERE id IN %s", products)
        total = sum(price for _, price in prices)
        execute(connection, "UPDATE customer SET spent = spent + %s WHERE id = %s", total, customer)
        execute(connection, "INSERT INTO purchase VALUES (%s, %s, %s)", number, customer, total)
        for product, price in prices:
            execute(
                connection, "INSERT INTO item VALUES (NULL, %s, %s, %s)", price, number, product
            )
        purchase = self.purchases[number] = Purchase(sent_at=time.time())
        connection.commit()
        purchase.acknowledged_at = time.time()
        return purchase

    def _browse(self, connection):
        for table, column in ("product", "price"), ("article", "words"):
            ((count, total),) = execute(connection, f"SELECT COUNT(*), SUM({column}) FROM {table}")
            if (count, total) != (PRODUCTS, SUM_OF_NUMBERS):
                self.wrong_answers.append(f"{count} rows of {table} with the sum {total}")
        customer = random.randint(1, CUSTOMERS)
        execute(connection, "SELECT * FROM purchase WHERE customer = %s LIMIT 10", customer)

    def _run_batch_job(self, connection):
        first = random.randint(1, PRODUCTS - 2000)
        products = (first, first + 2000)
        sales = execute(
            connection,
            "SELECT product, SUM(price) FROM item WHERE product BETWEEN %s AND %s GROUP BY 1",
            *products,
        )
        connection.begin()
        execute(
            connection,
            "UPDATE stock SET quantity = RAND() * 100 WHERE id BETWEEN %s AND %s",
            *products,
        )
        execute(connection, "DELETE FROM report")
        with connection.cursor() as cursor:
            cursor.executemany("INSERT INTO report VALUES (%s, %s)", sales)
        connection.commit()


def retry_conflicts(connection, request):
    for attempt in range(1, ATTEMPTS + 1):
        try:
            return request(connection)
        except pymysql.Error as error:
            if error_number(error) not in CONFLICTS or attempt == ATTEMPTS:
                raise
            connection.rollback()


def is_alive(connection):
    """A pool checks a connection before it hands it out."""
    try:
        connection.ping(reconnect=False)
        return True
    except pymysql.Error:
        return False


def can_be_reused(connection, error):
    try:
        connection.rollback()
        return error_number(error) not in CONNECTION_UNUSABLE
    except pymysql.Error:
        return False


def discard(connection):
    with contextlib.suppress(pymysql.Error):
        connection.close()
