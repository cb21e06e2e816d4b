use ::base64::Engine as _;

use super::*;
use crate::VomsErrorCode;

const STANDARD: Dialect = Dialect::Xml { base64: Base64Alphabet::Standard, warnings: true };

fn sample(name: &str) -> String {
    std::fs::read_to_string(format!("{}/testdata/{name}.response.xml", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// Returns the text between the first `from` and the last `to`.
fn between<'a>(text: &'a str, from: &str, to: &str) -> &'a str {
    text.split_once(from).unwrap().1.rsplit_once(to).unwrap().0
}

/// Decodes base64 in either alphabet.
fn decode_base64(text: &str, alphabet: Base64Alphabet) -> Vec<u8> {
    let text: String = match alphabet {
        Base64Alphabet::Standard => text.replace('\n', ""),
        Base64Alphabet::Voms => {
            let swap_case =
                |c: char| if c.is_ascii_lowercase() { c.to_ascii_uppercase() } else { c.to_ascii_lowercase() };
            text.chars()
                .map(|c| {
                    if c == '[' {
                        '+'
                    } else if c == ']' {
                        '/'
                    } else {
                        swap_case(c)
                    }
                })
                .collect()
        }
    };
    ::base64::prelude::BASE64_STANDARD_NO_PAD.decode(text.trim_end_matches('=')).unwrap()
}

#[test]
fn legacy_responses_match_the_c_server() {
    for (name, alphabet) in [
        ("legacy_cserver_groups_short", Base64Alphabet::Standard),
        ("legacy_cserver_role_long", Base64Alphabet::Standard),
        ("legacy_no_base64_flag", Base64Alphabet::Voms),
    ] {
        let sample = sample(name);
        let der = decode_base64(between(&sample, "<ac>", "</ac>"), alphabet);
        let ours = render_certificate(Dialect::Xml { base64: alphabet, warnings: true }, "test.vo", &der, &[]);
        assert_eq!(String::from_utf8(ours).unwrap(), sample, "{name}");
    }
    let listed = sample("legacy_list_N");
    let fqans =
        String::from_utf8(decode_base64(between(&listed, "<bitstr>", "</bitstr>"), Base64Alphabet::Standard)).unwrap();
    let fqans: Vec<String> = fqans.lines().map(str::to_owned).collect();
    assert_eq!(fqans.len(), 5);
    assert_eq!(String::from_utf8(render_fqan_list(Base64Alphabet::Standard, &fqans)).unwrap(), listed);
    let unknown = VomsError::new(VomsErrorCode::NoSuchUser, "test.vo: User unknown to this VO.");
    assert_eq!(String::from_utf8(render_error(STANDARD, &unknown)).unwrap(), sample("legacy_unknown_user"));
}

#[test]
fn warnings_accompany_a_certificate() {
    let warnings = [VomsWarning::LifetimeShortened(21_600), VomsWarning::OrderNotSatisfied];
    let render_response = |dialect| String::from_utf8(render_certificate(dialect, "lab", b"AC", &warnings)).unwrap();
    let sentence = "The validity of this VOMS AC in your proxy is shortened to 21600 seconds, which is the maximum allowed by this VOMS server configuration.";
    let body = format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<voms><ac>QUM=\n</ac><warning>WARNING: lab : {sentence}</warning>\
         <warning>WARNING: lab : The requested order could not be satisfied.</warning></voms>"
    );
    for dialect in [Dialect::Rest, Dialect::RestForCpp] {
        let response = render_response(dialect);
        let (head, actual_body) = response.split_once("\r\n\r\n").unwrap();
        assert!(head.starts_with("HTTP/1.1 200 OK\r\n") && head.contains("\r\nConnection: close"), "{head}");
        assert!(head.contains(&format!("\r\nContent-Length: {}\r\n", body.len())), "{head}");
        assert_eq!(actual_body, body);
    }
    assert!(
        render_response(STANDARD)
            .contains(&format!("<error><item><number>2</number><message>lab: {sentence}</message></item>"))
    );
    // ARC sends no version, and mistakes a warning for an error.
    let arc = render_response(Dialect::Xml { base64: Base64Alphabet::Voms, warnings: false });
    assert!(!arc.contains("error") && arc.ends_with("<ac>qum</ac></vomsans>"), "{arc}");
}

#[test]
fn errors_are_rendered_for_each_client() {
    let message = "User 'CN=Zoë <b>&\u{7}' is not active.";
    let safe = "User 'CN=Zo&#235; &lt;b&gt;&amp;?' is not active.";
    let error = VomsError::new(VomsErrorCode::SuspendedUser, message);
    let legacy = format!(
        "<vomsans><version>3</version><error><item><number>1004</number><message>{safe}</message></item></error><ac>QQ==\n</ac></vomsans>"
    );
    for (dialect, status, body) in [
        (
            Dialect::Rest,
            "HTTP/1.1 403 Forbidden\r\n",
            format!("<voms><error><code>SuspendedUser</code><message>{safe}</message></error></voms>"),
        ),
        (Dialect::RestForCpp, "HTTP/1.1 200 OK\r\n", legacy.clone()),
        (STANDARD, "<?xml", legacy),
    ] {
        let response = String::from_utf8(render_error(dialect, &error)).unwrap();
        assert!(response.starts_with(status) && response.ends_with(&body), "{response}");
    }
}
