use ::base64::Engine as _;

use super::*;
use crate::Reason;

const STANDARD: Dialect = Dialect::Xml { base64: Alphabet::Standard, warnings: true };

fn sample(name: &str) -> String {
    std::fs::read_to_string(format!("{}/testdata/{name}.response.xml", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// Returns the text between the first `from` and the last `to`.
fn between<'a>(text: &'a str, from: &str, to: &str) -> &'a str {
    text.split_once(from).unwrap().1.rsplit_once(to).unwrap().0
}

/// Decodes base64 in either alphabet.
fn decoded(text: &str, alphabet: Alphabet) -> Vec<u8> {
    let text: String = match alphabet {
        Alphabet::Standard => text.replace('\n', ""),
        Alphabet::Voms => {
            let other_case =
                |c: char| if c.is_ascii_lowercase() { c.to_ascii_uppercase() } else { c.to_ascii_lowercase() };
            text.chars()
                .map(|c| {
                    if c == '[' {
                        '+'
                    } else if c == ']' {
                        '/'
                    } else {
                        other_case(c)
                    }
                })
                .collect()
        }
    };
    ::base64::prelude::BASE64_STANDARD_NO_PAD.decode(text.trim_end_matches('=')).unwrap()
}

#[test]
fn the_older_protocol_is_answered_as_the_c_server_does() {
    for (name, alphabet) in [
        ("legacy_cserver_groups_short", Alphabet::Standard),
        ("legacy_cserver_role_long", Alphabet::Standard),
        ("legacy_no_base64_flag", Alphabet::Voms),
    ] {
        let sample = sample(name);
        let der = decoded(between(&sample, "<ac>", "</ac>"), alphabet);
        let ours = certificate(Dialect::Xml { base64: alphabet, warnings: true }, "test.vo", &der, &[]);
        assert_eq!(String::from_utf8(ours).unwrap(), sample, "{name}");
    }
    let listed = sample("legacy_list_N");
    let fqans = String::from_utf8(decoded(between(&listed, "<bitstr>", "</bitstr>"), Alphabet::Standard)).unwrap();
    let fqans: Vec<String> = fqans.lines().map(str::to_owned).collect();
    assert_eq!(fqans.len(), 5);
    assert_eq!(String::from_utf8(list(Alphabet::Standard, &fqans)).unwrap(), listed);
    let unknown = Fault::new(Reason::NoSuchUser, "test.vo: User unknown to this VO.");
    assert_eq!(String::from_utf8(refusal(STANDARD, &unknown)).unwrap(), sample("legacy_unknown_user"));
}

#[test]
fn warnings_stand_beside_a_certificate() {
    let warnings = [Warning::Shortened(21_600), Warning::Order];
    let text = |dialect| String::from_utf8(certificate(dialect, "lab", b"AC", &warnings)).unwrap();
    let sentence = "The validity of this VOMS AC in your proxy is shortened to 21600 seconds, which is the maximum allowed by this VOMS server configuration.";
    let body = format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<voms><ac>QUM=\n</ac><warning>WARNING: lab : {sentence}</warning>\
         <warning>WARNING: lab : The requested order could not be satisfied.</warning></voms>"
    );
    for dialect in [Dialect::Rest, Dialect::RestOfCpp] {
        let answer = text(dialect);
        let (head, found) = answer.split_once("\r\n\r\n").unwrap();
        assert!(head.starts_with("HTTP/1.1 200 OK\r\n") && head.contains("\r\nConnection: close"), "{head}");
        assert!(head.contains(&format!("\r\nContent-Length: {}\r\n", body.len())), "{head}");
        assert_eq!(found, body);
    }
    assert!(
        text(STANDARD).contains(&format!("<error><item><number>2</number><message>lab: {sentence}</message></item>"))
    );
    // ARC sends no version, and mistakes a warning for an error.
    let arc = text(Dialect::Xml { base64: Alphabet::Voms, warnings: false });
    assert!(!arc.contains("error") && arc.ends_with("<ac>qum</ac></vomsans>"), "{arc}");
}

#[test]
fn faults_are_written_for_each_client() {
    let message = "User 'CN=Zoë <b>&\u{7}' is not active.";
    let safe = "User 'CN=Zo&#235; &lt;b&gt;&amp;?' is not active.";
    let fault = Fault::new(Reason::SuspendedUser, message);
    let old = format!(
        "<vomsans><version>3</version><error><item><number>1004</number><message>{safe}</message></item></error><ac>QQ==\n</ac></vomsans>"
    );
    for (dialect, status, body) in [
        (
            Dialect::Rest,
            "HTTP/1.1 403 Forbidden\r\n",
            format!("<voms><error><code>SuspendedUser</code><message>{safe}</message></error></voms>"),
        ),
        (Dialect::RestOfCpp, "HTTP/1.1 200 OK\r\n", old.clone()),
        (STANDARD, "<?xml", old),
    ] {
        let answer = String::from_utf8(refusal(dialect, &fault)).unwrap();
        assert!(answer.starts_with(status) && answer.ends_with(&body), "{answer}");
    }
}
