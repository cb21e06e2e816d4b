# LemonLDAP::NG as an identity provider, with its built-in demonstration accounts. The test names its address and its folder in the
# environment.
use strict;
use warnings;

use JSON qw(encode_json);

my ( $folder, $origin ) = @ENV{qw(FOLDER ORIGIN)};

sub read_file { local ( @ARGV, $/ ) = "$folder/$_[0]"; return scalar <> }

sub write_file {
    open my $file, '>', "$folder/$_[0]" or die $!;
    print {$file} $_[1];
    close $file;
}

# It loads a captcha even where it shows none, and its own needs ImageMagick.
package NoCaptcha { sub new { bless {}, shift } sub init { 1 } }
$INC{'NoCaptcha.pm'} = __FILE__;

my $uri     = 'urn:oasis:names:tc:SAML:2.0:attrname-format:uri';
my $storage = { Directory => "$folder/sessions", LockDirectory => "$folder/locks" };
mkdir for values %$storage;

write_file 'lmConf-1.json', encode_json {
    cfgNum => 1, cfgDate => time, portal => "$origin/", domain => '127.0.0.1', key => 'of a test', securedCookie => 1,
    locationRules => { '127.0.0.1' => { default => 'accept' } }, exportedHeaders => {}, captcha => 'NoCaptcha',
    authentication => 'Demo', userDB => 'Same', passwordDB => 'Null', registerDB => 'Null',
    globalStorage => 'Apache::Session::File', globalStorageOptions => $storage, disablePersistentStorage => 1,
    macros => {
        _whatToTrace => '$uid',
        member       => '"lhcb"',
        assurance    => '"https://refeds.org/assurance/IAP/medium"',
        targeted     => '"id-$uid"',
    },
    issuerDBSAMLActivation => 1,
    samlServicePrivateKeySig => read_file('key.pem'), samlServicePublicKeySig => read_file('certificate.pem'),
    samlServiceSignatureMethod => 'RSA_SHA256', samlServiceUseCertificateInResponse => 1,
    samlOrganizationDisplayName => 'Lemon Observatory',
    samlSPMetaDataXML => { woad => { samlSPMetaDataXML => read_file('sp.xml') } },
    samlSPMetaDataOptions => {
        woad => {
            samlSPMetaDataOptionsNameIDFormat             => 'transient',
            samlSPMetaDataOptionsNotOnOrAfterTimeout      => 300,
            samlSPMetaDataOptionsEncryptionMode           => 'none',
            samlSPMetaDataOptionsSignSSOMessage           => 1,
            samlSPMetaDataOptionsSignSLOMessage           => 1,
            samlSPMetaDataOptionsCheckSSOMessageSignature => 1,
            samlSPMetaDataOptionsCheckSLOMessageSignature => 1,
        }
    },
    samlSPMetaDataExportedAttributes => {
        woad => {
            uid       => "1;urn:oid:0.9.2342.19200300.100.1.1;$uri",
            targeted  => "1;urn:oid:1.3.6.1.4.1.5923.1.1.1.10;$uri",
            member    => "1;urn:oid:1.3.6.1.4.1.5923.1.5.1.1;$uri",
            assurance => "1;urn:oid:1.3.6.1.4.1.5923.1.1.1.11;$uri",
        }
    },
};
write_file 'lemonldap-ng.ini', <<"END";
[all]
logger = Lemonldap::NG::Common::Logger::Std
logLevel = warn
[configuration]
type = File
dirName = $folder
[portal]
staticPrefix = /static
templateDir = /usr/share/lemonldap-ng/portal/templates
languages = en
END
$ENV{LLNG_DEFAULTCONFFILE} = "$folder/lemonldap-ng.ini";

require Lemonldap::NG::Portal::Main;
require Plack::Middleware::Static;

my $portal = Lemonldap::NG::Portal::Main->run( {} );
# TLS ends before it.
my $secure = sub { $portal->( { %{ $_[0] }, 'psgi.url_scheme' => 'https', HTTPS => 'on' } ) };
Plack::Middleware::Static->wrap( $secure, path => qr{^/static/}, root => '/usr/share/lemonldap-ng/portal/htdocs' );
