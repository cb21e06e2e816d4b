//! Table rendering of VOs.

use serde_json::{Value, json};
use woad_attribute_certificates::Name;

use crate::table::{cell, columns, fields, rows};

const FIELDS: [(&str, &str); 4] = [("name", "name"), ("host", "host"), ("port", "port"), ("created", "created_ms")];
const SETTINGS: [(&str, &str); 6] = [
    ("maximum lifetime", "max_lifetime_seconds"),
    ("short FQANs", "short_fqans"),
    ("role label", "role_label"),
    ("optional group label", "optional_label"),
    ("members can be listed", "member_list"),
    ("proxies can be extended", "extendable_proxies"),
];
const SIGNER: [(&str, &str); 4] =
    [("certificate", "subject"), ("issuer", "issuer"), ("ends", "ends_ms"), ("signed until", "replaced_ms")];

/// Renders a VO, followed by any required actions.
pub(super) fn table(vo: &Value) -> String {
    let part = |name: &str, names: &[(&str, &str)]| vo.get(name).map(|part| fields(part, names)).unwrap_or_default();
    let mut out = format!("{}\n{}", fields(vo, &FIELDS), part("settings", &SETTINGS));
    for (heading, name) in [("\nSIGNS\n", "signer"), ("\nALTERNATIVE SIGNER\n", "other_signer")] {
        let signer = part(name, &SIGNER);
        if !signer.is_empty() {
            out.extend([heading, &signer]);
        }
    }
    if vo.get("requested_ms").is_some() {
        out.extend(["\na key has been waiting for its certificate since ", &cell(vo, "requested_ms"), "\n"]);
    }
    if let Some(request) = vo.get("certificate_request").and_then(Value::as_str) {
        let next = format!("woadctl voms import-certificate {} --certificate FILE", cell(vo, "name"));
        out.extend(["\nHave this request signed by a CA, then run: ", &next, "\n\n", request]);
    }
    let warnings = vo.get("warnings").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
    let warnings: String = warnings.flat_map(|text| ["! ", text, "\n"]).collect();
    if warnings.is_empty() { out } else { format!("{out}\n{warnings}") }
}

pub(super) fn list(answer: &Value) -> String {
    let rows = rows(answer, "vos", &["name", "host", "port"]);
    let vos = answer.get("vos").and_then(Value::as_array).into_iter().flatten();
    let ends = vos.map(|vo| vo.get("signer").map_or_else(|| "-".to_owned(), |signer| cell(signer, "ends_ms")));
    let rows: Vec<_> = rows.into_iter().zip(ends).map(|(row, ends)| [row, vec![ends]].concat()).collect();
    columns(&["NAME", "HOST", "PORT", "CERTIFICATE EXPIRES"], &rows)
}

/// Renders what each VO's attribute certificates would contain for a user.
pub(in crate::commands) fn explained(answer: &Value) -> String {
    // Certificate subjects contain spaces, so they need another separator.
    let subjects = answer.get("subjects").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
    let readable = |text: &str| Name::parse(text).map_or_else(|_| text.to_owned(), |name| name.to_string());
    let subjects = subjects.map(readable).collect::<Vec<_>>().join(" · ");
    let person = json!({ "user_name": cell(answer, "user_name"), "subjects": subjects });
    let person = fields(&person, &[("user name", "user_name"), ("certificates", "subjects")]);
    let vos = answer.get("vos").and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
    if vos.is_empty() {
        return format!("{person}\nthe realm has no VO\n");
    }
    vos.iter().fold(person, |out, vo| {
        let verdict = fields(vo, &[("VO", "vo"), ("verdict", "verdict"), ("why", "why"), ("FQANs", "fqans")]);
        let groups = rows(vo, "groups", &["group", "fqan", "told", "scope"]);
        format!("{out}\n{verdict}\n{}", columns(&["GROUP", "FQAN", "TOLD", "TOKEN SCOPE"], &groups))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_vo_is_shown_with_what_is_to_be_done() {
        let signer = json!({"subject": "/CN=voms", "issuer": "/CN=CA", "ends_ms": null});
        let vo = json!({
            "name": "cms", "host": "voms.example.org", "port": 15000, "settings": {"short_fqans": false},
            "signer": signer, "warnings": ["renew it"],
        });
        let expected = "name  cms\nhost  voms.example.org\nport  15000\n\nshort FQANs  no\n\n\
            SIGNS\ncertificate  /CN=voms\nissuer       /CN=CA\n\n! renew it\n";
        assert_eq!(table(&vo), expected);
        assert_eq!(list(&json!({ "vos": [vo] })).lines().nth(1), Some("cms   voms.example.org  15000  -"));
    }

    #[test]
    fn a_persons_groups_are_explained() {
        let group = json!({"group": "cms/a", "fqan": "/cms/a", "told": "always", "scope": "wlcg.groups"});
        let vo = json!({"vo": "cms", "verdict": "issued", "fqans": ["/cms", "/cms/a"], "groups": [group]});
        let answer = json!({"user_name": "alice", "subjects": ["CN=Al Ice", "CN=B"], "vos": [vo]});
        let expected = "user name     alice\ncertificates  /CN=Al Ice · /CN=B\n\n\
            VO       cms\nverdict  issued\nFQANs    /cms /cms/a\n\n\
            GROUP  FQAN    TOLD    SCOPE OF TOKENS\ncms/a  /cms/a  always  wlcg.groups\n";
        assert_eq!(explained(&answer), expected);
    }
}
