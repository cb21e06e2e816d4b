//! Fuzzes X.509 distinguished names in their string form (RFC 2253).

use woad_identity::users::user::DistinguishedName;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "distinguished_name",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "CN=Ada Lovelace,O=INFN,C=IT",
            "cn = Ada , OU=\"a, b\"+L=x;DC=org",
            "EMAILADDRESS=ada@example.org,CN=x",
            "2.5.4.3=#0c0141,1.2.3=\\41\\,\\ ",
            "O=\\#x,CN=\\ a\\ ",
        ])
    },
    dictionary: &["CN=", ",", "+", ";", "\\", "\"", "#0c01", "\\2C", "OID.2.5.4.3=", "E=", "=", " ", "\\C3\\A9"],
    rounds: 20_000,
};

/// Checks that a name parsed from arbitrary text has one canonical form, which parses to the same name.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    let Ok(name) = DistinguishedName::parse(text) else { return };
    assert_eq!(DistinguishedName::parse(name.as_str()).as_ref(), Ok(&name), "{name:?} must survive a round trip");
}
