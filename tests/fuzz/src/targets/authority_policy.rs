//! Fuzzes the policy files that restrict the subjects for which a CA may issue certificates.

use woad_grid_certificates::fuzz::{PolicyFormat, permits};

use crate::Target;

/// `/C=IT/O=Lab/CN=Alice` in DER.
const ALICE: &[u8] =
    b"\x30\x2b1\x0b0\x09\x06\x03U\x04\x06\x13\x02IT1\x0c0\x0a\x06\x03U\x04\x0a\x13\x03Lab1\x0e0\x0c\x06\x03U\x04\x03\x13\x05Alice";

pub(super) const TARGET: Target = Target {
    name: "authority_policy",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "# Lab\naccess_id_CA X509 '/C=IT/CN=Lab\\'s CA'\npos_rights globus CA:sign\ncond_subjects globus '\"/C=IT/O=Lab/*\" \"/C=F?/*\"'\n",
            "TO Issuer \"/C=IT/CN=CA\" \\\n  PERMIT Subject \"/C=IT/O=Lab/.*\"\nTO Issuer SELF DENY Subject \"/C=IT/O=Lab/CN=Bob\"\n",
        ])
    },
    dictionary: &[
        "access_id_CA",
        "pos_rights",
        "neg_rights",
        "cond_subjects",
        " globus ",
        "CA:sign",
        "'",
        "\"",
        "\\",
        "*",
        ".*",
        "SELF",
        "DENY",
    ],
    rounds: 20_000,
};

/// Parses arbitrary text in both policy formats, and checks that a file permits a subject only if it contains a
/// permitting keyword.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    assert!(
        permits(PolicyFormat::SigningPolicy, "", ALICE).is_some_and(|permits| !permits),
        "an empty policy must parse and permit no name"
    );
    let lower = text.to_ascii_lowercase();
    for (format, word) in [(PolicyFormat::SigningPolicy, "cond_subjects"), (PolicyFormat::Namespaces, "permit")] {
        if permits(format, text, ALICE) == Some(true) {
            assert!(lower.contains(word), "a policy without the permitting keyword permitted the name");
        }
    }
}
