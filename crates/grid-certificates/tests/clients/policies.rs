//! Tests CAs whose policy files restrict the subjects that they may certify.

use crate::installed::Installed;
use crate::pki::{Draft, Holder, is_authority, name, person, root};

/// Returns whether Alice and Bob are accepted when these files are installed next to their CA.
fn who(ca: &Holder, files: &[(&str, &str)]) -> (bool, bool) {
    let installed = Installed::new(&[ca]);
    for (file, text) in files {
        installed.write(file, text.as_bytes());
    }
    let authorities = installed.load();
    let gets_in = |subject| {
        let chain = [ca.issue(person(subject)).der];
        match authorities.judge(&chain, crate::installed::NOW) {
            Ok(_) => true,
            Err(refused) => {
                assert_eq!(refused.reason(), "signing_policy", "{refused}");
                false
            }
        }
    };
    (gets_in("/C=IT/O=Lab/CN=Alice"), gets_in("/C=FR/O=Lab/CN=Bob"))
}

#[test]
fn signing_policies_say_whom_an_authority_may_name() {
    let ca = root("/C=US/O=Let's Encrypt/emailAddress=ca@example.org");
    let issuer = r"'/C=US/O=Let\'s Encrypt/emailAddress=ca@example.org'";
    let policy = |issuer: &str, rights: &str, subjects: &str| {
        format!("# Comment\n\naccess_id_CA  X509  {issuer}\n{rights} globus CA:sign\ncond_subjects globus {subjects}\n")
    };
    let one = |subjects| policy(issuer, "pos_rights", subjects);
    for (text, gets_in) in [
        (one(r#"'"/C=IT/*"'"#), (true, false)),
        (one(r#"'"/C=FR/*" "/c=it/o=lab/*"'"#), (true, true)),
        (one(r#""/C=IT/*""#), (true, false)),
        (one("'/C=IT/*'"), (true, false)),
        (one("/C=IT/*"), (true, false)),
        (one(r#"'"/C=IT/O=Lab/CN=Alic?"'"#), (true, false)),
        (one(r#"'"/C=IT/O=Lab"'"#), (false, false)),
        (one(r#"'"*"'"#), (true, true)),
        (one(r#"'"/C=IT/*"'"#).replace('\n', "\r\n"), (true, false)),
        (format!("\u{feff}{}", one(r#"'"/C=IT/*"'"#)), (true, false)),
        // The name is cut short by its own apostrophe, but the file is still named after the CA and covers only one CA.
        (policy("'/C=US/O=Let's Encrypt'", "pos_rights", r#"'"/C=IT/*"'"#), (true, false)),
        // Older software uses this keyword for the email address.
        (policy(&issuer.replace("emailAddress", "Email"), "pos_rights", r#"'"/C=IT/*"'"#), (true, false)),
        (one(r#"'"*"'"#) + &policy(issuer, "neg_rights", r#"'"/C=FR/*"'"#), (true, false)),
        (one(r#"'"/C=IT/*"'"#) + &one(r#"'"/C=FR/*"'"#), (true, true)),
        // Rules for other CAs do not apply.
        (one(r#"'"/C=IT/*"'"#) + &policy("'/CN=Other'", "pos_rights", r#"'"*"'"#), (true, false)),
        (
            policy("'/CN=Other'", "pos_rights", r#"'"/C=IT/*"'"#) + &policy("'/CN=Third'", "pos_rights", r#"'"*"'"#),
            (false, false),
        ),
        ("nothing".to_owned(), (false, false)),
        (one(r#"'"/C=IT/*"#), (false, false)),
    ] {
        assert_eq!(who(&ca, &[("ca0.signing_policy", &text)]), gets_in, "{text}");
    }
}

#[test]
fn namespaces_say_it_too_and_first() {
    let ca = root("/C=US/O=Grid (test)/CN=CA");
    for (text, gets_in) in [
        ("TO Issuer \"/C=US/O=Grid (test)/CN=CA\" \\\n  PERMIT Subject \"/C=IT/.*\"\n", (true, false)),
        ("#NAMESPACES-VERSION: 1.0\nto issuer SELF permit subject \"/C=IT/.*\" # so\n", (true, false)),
        ("TO Issuer\"/C=us/O=grid (test)/CN=CA\"\r\n\tPERMIT Subject \"/C=IT/.*\"\r\n", (true, false)),
        ("TO Issuer SELF PERMIT Subject \".*\"\nTO Issuer SELF DENY Subject \"/C=FR/.*\"", (true, false)),
        ("TO Issuer SELF PERMIT Subject \"/C=IT/O=La(b/.*\"", (false, false)),
    ] {
        assert_eq!(who(&ca, &[("ca0.namespaces", text), ("ca0.signing_policy", "nothing")]), gets_in, "{text}");
    }
    // If one file is unusable, the other one applies.
    let signing =
        "access_id_CA X509 '/C=US/O=Grid (test)/CN=CA'\npos_rights globus CA:sign\ncond_subjects globus '/C=IT/*'";
    assert_eq!(who(&ca, &[("ca0.namespaces", "TO Issuer SELF"), ("ca0.signing_policy", signing)]), (true, false));
    assert_eq!(who(&ca, &[("ca0.namespaces", "TO Issuer SELF")]), (false, false));
    // The files of other CAs do not affect this one.
    assert_eq!(who(&ca, &[("other.namespaces", "TO Issuer SELF"), ("other.signing_policy", "nothing")]), (true, true));
}

#[test]
fn a_policy_that_cannot_be_used_is_told_with_its_line() {
    let ca = root("/CN=CA");
    let installed = Installed::new(&[&ca]);
    installed.write("ca0.signing_policy", b"# CA\naccess_id_CA X509 '/CN=CA\n");
    let told = "ca0.signing_policy: can't be used, so users of /CN=CA are refused: line 2: the name of the authority has no end";
    assert_eq!(installed.findings(), [told]);
    installed.write("ca0.signing_policy", b"# CA\n");
    let told = "ca0.signing_policy: can't be used, so users of /CN=CA are refused: it has no rule for this authority";
    assert_eq!(installed.findings(), [told]);
}

#[test]
fn the_policy_counts_for_who_was_signed_by_the_installed_authority() {
    let top = root("/C=IT/CN=Root");
    let low = top.issue(Draft::new(name("/C=IT/CN=Low")).with(is_authority(None)));
    let bob = low.issue(person("/C=FR/CN=Bob"));
    let policy = "access_id_CA X509 '/C=IT/CN=Root'\npos_rights globus CA:sign\ncond_subjects globus '/C=IT/*'";
    for (installed, file) in [(Installed::new(&[&top]), "ca0"), (Installed::new(&[&low, &top]), "ca1")] {
        installed.write(&format!("{file}.signing_policy"), policy.as_bytes());
        assert!(installed.judge(&[&bob, &low]).is_ok(), "{:?}", installed.findings());
    }
    let named = top.issue(person("/C=FR/CN=Bob"));
    let installed = Installed::new(&[&top]);
    installed.write("ca0.signing_policy", policy.as_bytes());
    let told = "/C=FR/CN=Bob is outside the names for which /C=IT/CN=Root may issue certificates (signing policy)";
    assert_eq!(installed.refusal(&[&named]), told);
}
