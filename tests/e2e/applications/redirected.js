// Keeps connecting to one member's own port with MariaDB's driver, until another member answers.
// Prints both names. Takes the address as its argument, and the variables of `--format env`.

const fs = require('fs');
const mariadb = require('mariadb');
const { setTimeout: sleep } = require('timers/promises');

const { DB_USER: user, DB_PASSWORD: password, DB_SSL_CA: caFile } = process.env;
const connect = () =>
  mariadb.createConnection({ host: process.argv[2], user, password, ssl: { ca: fs.readFileSync(caFile) } });
const memberOf = async (connection) => (await connection.query('SELECT @@wsrep_node_name AS name'))[0].name;

async function main() {
  // This connection stays open, so that the drain has something to wait for.
  const first = await connect();
  first.on('error', () => {});
  const drained = await memberOf(first);
  for (;;) {
    await sleep(500);
    const connection = await connect();
    const member = await memberOf(connection);
    await connection.end();
    if (member === drained) continue;
    console.log(`${drained} -> ${member}`);
    return first.end();
  }
}

main();
