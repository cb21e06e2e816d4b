<?php
// SimpleSAMLphp as an identity provider. The test passes its URL, its directory and its user's password in the environment.

$folder = getenv('FOLDER');
$sources = [['type' => 'flatfile', 'directory' => __DIR__]];
if (file_exists("$folder/sp.xml")) {
    $sources[] = ['type' => 'xml', 'file' => "$folder/sp.xml"];
}

$config = [
    'baseurlpath' => getenv('ORIGIN') . '/',
    'certdir' => $folder,
    'tempdir' => $folder,
    'attributenamemapdir' => '/etc/simplesamlphp/attributemap/',
    'secretsalt' => 'of a test',
    'auth.adminpassword' => getenv('PASSWORD'),
    'timezone' => 'UTC',
    'enable.saml20-idp' => true,
    'module.enable' => ['exampleauth' => true],
    'metadata.sources' => $sources,
    'logging.handler' => 'stderr',
    'logging.level' => SimpleSAML\Logger::ERR,
    'showerrors' => true,
];
