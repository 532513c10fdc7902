class CreateCarts < ActiveRecord::Migration[6.1]
  def change
    create_table(:carts) { |t| t.string :label }
    create_table :entries do |t|
      t.references :cart, null: false, foreign_key: true
      t.string :label
    end
  end
end
