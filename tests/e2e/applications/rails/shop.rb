# ruby shop.rb migrate|rollback|write|count|insert: a small shop on Rails' Active Record. It
# connects with the variables of `skep credentials --format env`.

require "active_record"

ActiveRecord::Base.establish_connection(
  adapter: "mysql2", host: ENV["DB_HOST"], port: ENV["DB_PORT"], database: ENV["DB_NAME"],
  username: ENV["DB_USER"], password: ENV["DB_PASSWORD"], sslca: ENV["DB_SSL_CA"], sslverify: true
)

class Cart < ActiveRecord::Base
  has_many :entries
end

class Entry < ActiveRecord::Base
  belongs_to :cart
end

# The migrator holds a lock from GET_LOCK while it works.
def migrations
  ActiveRecord::MigrationContext.new("#{__dir__}/migrate", ActiveRecord::SchemaMigration)
end

# Adds three carts with an entry each.
def add_carts
  labels = (1..3).map { |n| "#{Time.now.to_f}-#{n}" }
  Cart.transaction do
    # insert_all! returns no IDs with this adapter, so applications compute them from the first.
    Cart.insert_all!(labels.map { |label| { label: label } })
    first = Cart.connection.select_value("SELECT LAST_INSERT_ID()")
    Entry.insert_all!(labels.each_with_index.map { |label, i| { cart_id: first + i, label: label } })
  end
  Entry.includes(:cart).each do |entry|
    abort "entry #{entry.id} is in the wrong cart" if entry.cart.label != entry.label
  end
end

def abandon_cart
  Cart.transaction do
    Cart.create!(label: "abandoned")
    raise ActiveRecord::Rollback
  end
end

def update_stale_cart
  fresh = Cart.create!(label: "draft")
  stale = Cart.find(fresh.id)
  fresh.update!(label: "first")
  stale.update!(label: "second")
  abort "a stale cart was saved"
rescue ActiveRecord::StaleObjectError
  fresh.destroy!
end

def print_counts
  puts "#{Cart.count} carts, #{Entry.count} entries"
end

begin
  case ARGV.first
  when "migrate" then migrations.migrate
  when "rollback" then migrations.rollback
  when "write"
    add_carts
    abandon_cart
    update_stale_cart
    print_counts
  when "count" then print_counts
  when "insert" then Cart.create!(label: "single")
  else abort "unknown command"
  end
rescue ActiveRecord::StatementInvalid => e
  abort "ERROR #{e.cause.error_number}: #{e.message}"
end
