// node sequelize.js migrate|write|count|insert: a small shop on Sequelize. It connects with the
// variables of `skep credentials --format env`.

const assert = require("assert");
const fs = require("fs");
const { Sequelize, DataTypes, OptimisticLockError } = require("sequelize");

const env = process.env;
const db = new Sequelize(env.DB_NAME, env.DB_USER, env.DB_PASSWORD, {
  dialect: "mysql",
  // mysql2 cannot verify an IP address. It verifies this name, and `stream` makes the connection.
  host: "writer.mariadb.service.consul",
  dialectOptions: {
    stream: () => require("net").connect(env.DB_PORT, env.DB_HOST),
    ssl: { ca: fs.readFileSync(env.DB_SSL_CA), verifyIdentity: true },
  },
  logging: false,
});
const Order = db.define("order", { label: DataTypes.STRING }, { version: true });
const Item = db.define("item", { label: DataTypes.STRING });
Order.hasMany(Item);
Item.belongsTo(Order);

const commands = {
  migrate: () => db.sync({ alter: true }),

  // Adds three orders with an item each.
  async write() {
    // Sequelize computes the IDs of these orders from the first one.
    const labels = [1, 2, 3].map((n) => ({ label: `${Date.now()}-${n}` }));
    await db.transaction(async (transaction) => {
      const orders = await Order.bulkCreate(labels, { transaction });
      const items = orders.map(({ id, label }) => ({ orderId: id, label }));
      await Item.bulkCreate(items, { transaction });
    });
    for (const item of await Item.findAll({ include: Order })) {
      assert.equal(item.order.label, item.label);
    }

    const abandoned = db.transaction(async (transaction) => {
      await Order.create({ label: "abandoned" }, { transaction });
      throw new RangeError();
    });
    await assert.rejects(abandoned, RangeError);

    const fresh = await Order.create({ label: "draft" });
    const stale = await Order.findByPk(fresh.id);
    await fresh.update({ label: "first" });
    await assert.rejects(stale.update({ label: "second" }), OptimisticLockError);
    await fresh.destroy();
    await commands.count();
  },

  count: async () => console.log(`${await Order.count()} orders, ${await Item.count()} items`),
  insert: () => Order.create({ label: "single" }),
};

commands[process.argv[2]]()
  .catch((error) => {
    console.error(error.parent?.errno ? `ERROR ${error.parent.errno}: ${error.message}` : error);
    process.exitCode = 1;
  })
  .finally(() => db.close());
