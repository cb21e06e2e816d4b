//! Tests CAs whose policy files restrict the subjects that they may certify.

use crate::ca_dir::TestCaDir;
use crate::pki::{CertificateBuilder, CertificateHolder, ca_extension, name, root_ca, user_certificate};

/// Returns whether Alice and Bob are accepted when these files are installed next to their CA.
fn accepted_users(ca: &CertificateHolder, files: &[(&str, &str)]) -> (bool, bool) {
    let ca_dir = TestCaDir::new(&[ca]);
    for (file, text) in files {
        ca_dir.write(file, text.as_bytes());
    }
    let cas = ca_dir.load();
    let is_accepted = |subject| {
        let chain = [ca.issue(user_certificate(subject)).der];
        match cas.validate_client(&chain, crate::ca_dir::NOW) {
            Ok(_) => true,
            Err(error) => {
                assert_eq!(error.reason(), "signing_policy", "{error}");
                false
            }
        }
    };
    (is_accepted("/C=IT/O=Lab/CN=Alice"), is_accepted("/C=FR/O=Lab/CN=Bob"))
}

#[test]
fn signing_policy_restricts_the_subjects_of_a_ca() {
    let ca = root_ca("/C=US/O=Let's Encrypt/emailAddress=ca@example.org");
    let issuer = r"'/C=US/O=Let\'s Encrypt/emailAddress=ca@example.org'";
    let policy = |issuer: &str, rights: &str, subjects: &str| {
        format!("# Comment\n\naccess_id_CA  X509  {issuer}\n{rights} globus CA:sign\ncond_subjects globus {subjects}\n")
    };
    let single_policy = |subjects| policy(issuer, "pos_rights", subjects);
    for (text, is_accepted) in [
        (single_policy(r#"'"/C=IT/*"'"#), (true, false)),
        (single_policy(r#"'"/C=FR/*" "/c=it/o=lab/*"'"#), (true, true)),
        (single_policy(r#""/C=IT/*""#), (true, false)),
        (single_policy("'/C=IT/*'"), (true, false)),
        (single_policy("/C=IT/*"), (true, false)),
        (single_policy(r#"'"/C=IT/O=Lab/CN=Alic?"'"#), (true, false)),
        (single_policy(r#"'"/C=IT/O=Lab"'"#), (false, false)),
        (single_policy(r#"'"*"'"#), (true, true)),
        (single_policy(r#"'"/C=IT/*"'"#).replace('\n', "\r\n"), (true, false)),
        (format!("\u{feff}{}", single_policy(r#"'"/C=IT/*"'"#)), (true, false)),
        // The name is cut short by its own apostrophe, but the file is still named after the CA and covers only one CA.
        (policy("'/C=US/O=Let's Encrypt'", "pos_rights", r#"'"/C=IT/*"'"#), (true, false)),
        // Older software uses this keyword for the email address.
        (policy(&issuer.replace("emailAddress", "Email"), "pos_rights", r#"'"/C=IT/*"'"#), (true, false)),
        (single_policy(r#"'"*"'"#) + &policy(issuer, "neg_rights", r#"'"/C=FR/*"'"#), (true, false)),
        (single_policy(r#"'"/C=IT/*"'"#) + &single_policy(r#"'"/C=FR/*"'"#), (true, true)),
        // Rules for other CAs do not apply.
        (single_policy(r#"'"/C=IT/*"'"#) + &policy("'/CN=Other'", "pos_rights", r#"'"*"'"#), (true, false)),
        (
            policy("'/CN=Other'", "pos_rights", r#"'"/C=IT/*"'"#) + &policy("'/CN=Third'", "pos_rights", r#"'"*"'"#),
            (false, false),
        ),
        ("nothing".to_owned(), (false, false)),
        (single_policy(r#"'"/C=IT/*"#), (false, false)),
    ] {
        assert_eq!(accepted_users(&ca, &[("ca0.signing_policy", &text)]), is_accepted, "{text}");
    }
}

#[test]
fn namespaces_restrict_subjects_and_take_precedence() {
    let ca = root_ca("/C=US/O=Grid (test)/CN=CA");
    for (text, is_accepted) in [
        ("TO Issuer \"/C=US/O=Grid (test)/CN=CA\" \\\n  PERMIT Subject \"/C=IT/.*\"\n", (true, false)),
        ("#NAMESPACES-VERSION: 1.0\nto issuer SELF permit subject \"/C=IT/.*\" # so\n", (true, false)),
        ("TO Issuer\"/C=us/O=grid (test)/CN=CA\"\r\n\tPERMIT Subject \"/C=IT/.*\"\r\n", (true, false)),
        ("TO Issuer SELF PERMIT Subject \".*\"\nTO Issuer SELF DENY Subject \"/C=FR/.*\"", (true, false)),
        ("TO Issuer SELF PERMIT Subject \"/C=IT/O=La(b/.*\"", (false, false)),
    ] {
        assert_eq!(
            accepted_users(&ca, &[("ca0.namespaces", text), ("ca0.signing_policy", "nothing")]),
            is_accepted,
            "{text}"
        );
    }
    // If one file is unusable, the other one applies.
    let signing =
        "access_id_CA X509 '/C=US/O=Grid (test)/CN=CA'\npos_rights globus CA:sign\ncond_subjects globus '/C=IT/*'";
    assert_eq!(
        accepted_users(&ca, &[("ca0.namespaces", "TO Issuer SELF"), ("ca0.signing_policy", signing)]),
        (true, false)
    );
    assert_eq!(accepted_users(&ca, &[("ca0.namespaces", "TO Issuer SELF")]), (false, false));
    // The files of other CAs do not affect this one.
    assert_eq!(
        accepted_users(&ca, &[("other.namespaces", "TO Issuer SELF"), ("other.signing_policy", "nothing")]),
        (true, true)
    );
}

#[test]
fn unusable_policy_is_reported_with_its_line_number() {
    let ca = root_ca("/CN=CA");
    let ca_dir = TestCaDir::new(&[&ca]);
    ca_dir.write("ca0.signing_policy", b"# CA\naccess_id_CA X509 '/CN=CA\n");
    let message = "ca0.signing_policy: cannot be used, so users of /CN=CA are rejected: line 2: the CA's name has no closing quote";
    assert_eq!(ca_dir.findings(), [message]);
    ca_dir.write("ca0.signing_policy", b"# CA\n");
    let message =
        "ca0.signing_policy: cannot be used, so users of /CN=CA are rejected: the file has no rule for this CA";
    assert_eq!(ca_dir.findings(), [message]);
}

#[test]
fn policy_applies_to_the_certificate_signed_by_the_installed_ca() {
    let top = root_ca("/C=IT/CN=Root");
    let low = top.issue(CertificateBuilder::new(name("/C=IT/CN=Low")).with(ca_extension(None)));
    let bob = low.issue(user_certificate("/C=FR/CN=Bob"));
    let policy = "access_id_CA X509 '/C=IT/CN=Root'\npos_rights globus CA:sign\ncond_subjects globus '/C=IT/*'";
    for (ca_dir, file) in [(TestCaDir::new(&[&top]), "ca0"), (TestCaDir::new(&[&low, &top]), "ca1")] {
        ca_dir.write(&format!("{file}.signing_policy"), policy.as_bytes());
        assert!(ca_dir.validate(&[&bob, &low]).is_ok(), "{:?}", ca_dir.findings());
    }
    let named_user = top.issue(user_certificate("/C=FR/CN=Bob"));
    let ca_dir = TestCaDir::new(&[&top]);
    ca_dir.write("ca0.signing_policy", policy.as_bytes());
    let message = "/C=FR/CN=Bob is outside the names for which /C=IT/CN=Root may issue certificates (signing policy)";
    assert_eq!(ca_dir.rejection_message(&[&named_user]), message);
}
