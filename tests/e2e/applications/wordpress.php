<?php
// wordpress.php TITLE: installs WordPress if necessary, adds a post, and prints the number of posts.

foreach (['DB_NAME', 'DB_USER', 'DB_PASSWORD'] as $name) define($name, getenv($name));
define('DB_HOST', getenv('DB_HOST') . ':' . getenv('DB_PORT'));
define('DB_CHARSET', 'utf8mb4');
define('MYSQL_CLIENT_FLAGS', MYSQLI_CLIENT_SSL);
define('ABSPATH', '/usr/share/wordpress/');
define('WP_CONTENT_DIR', getcwd() . '/wp-content');
define('WP_SITEURL', 'http://127.0.0.1:1');
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
define('WP_INSTALLING', true);
$_SERVER['HTTP_HOST'] = '127.0.0.1:1';
$table_prefix = 'wp_';

function wp_mail() {}

require ABSPATH . 'wp-settings.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';

if (!is_blog_installed()) wp_install('Blog', 'admin', 'admin@example.invalid', false);
$EZSQL_ERROR = []; // WordPress has queried tables to see whether they exist.
$post = wp_insert_post(['post_title' => $argv[1], 'post_status' => 'publish'], true);
if (is_wp_error($post) || $EZSQL_ERROR) exit(1);
echo wp_count_posts()->publish, "\n";
