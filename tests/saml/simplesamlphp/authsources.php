<?php

$config = [
    'users' => [
        'exampleauth:UserPass',
        'mira:' . getenv('PASSWORD') => [
            'uid' => ['mira'],
            'eduPersonPrincipalName' => ['mira@lab.example'],
            'mail' => ['mira@lab.example'],
            'givenName' => ['Mira'],
            'sn' => ['Müller'],
            'isMemberOf' => ['atlas', 'cms'],
            'eduPersonAssurance' => ['https://refeds.org/assurance/IAP/medium'],
        ],
    ],
];
