// Prints the account that openDB() logs in with.
package main

import (
	"fmt"
	"log"
)

func main() {
	var account string
	db, err := openDB()
	if err == nil {
		err = db.QueryRow("SELECT CURRENT_USER()").Scan(&account)
	}
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(account)
}
