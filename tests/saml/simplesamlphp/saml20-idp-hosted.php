<?php
// It encrypts its assertions, and takes no message of ours without a signature.

$metadata['urn:test:lab'] = [
    'host' => '__DEFAULT__',
    'privatekey' => 'key.pem',
    'certificate' => 'certificate.pem',
    'auth' => 'users',
    'scope' => ['lab.example'],
    'assertion.encryption' => true,
    'redirect.sign' => true,
    'redirect.validate' => true,
    'attributes.NameFormat' => 'urn:oasis:names:tc:SAML:2.0:attrname-format:uri',
    'authproc' => [100 => ['class' => 'core:AttributeMap', 'name2oid']],
];
