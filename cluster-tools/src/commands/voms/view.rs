//! Table rendering of VOs.

use serde_json::{Value, json};
use woad_attribute_certificates::X500Name;

use crate::table::{extract_rows, format_cell, render_columns, render_key_values};

const VO_FIELDS: [(&str, &str); 4] = [("name", "name"), ("host", "host"), ("port", "port"), ("created", "created_ms")];
const SETTINGS_FIELDS: [(&str, &str); 6] = [
    ("maximum lifetime", "max_lifetime_seconds"),
    ("short FQANs", "short_fqans"),
    ("role label", "role_label"),
    ("optional group label", "optional_label"),
    ("members can be listed", "member_list"),
    ("proxies can be extended", "extendable_proxies"),
];
const SIGNER_FIELDS: [(&str, &str); 4] =
    [("certificate", "subject"), ("issuer", "issuer"), ("expires", "ends_ms"), ("signed until", "replaced_ms")];

/// Renders a VO, followed by any required actions.
pub(super) fn render_vo(vo: &Value) -> String {
    let render_section =
        |name: &str, names: &[(&str, &str)]| vo.get(name).map_or_default(|part| render_key_values(part, names));
    let mut out = format!("{}\n{}", render_key_values(vo, &VO_FIELDS), render_section("settings", &SETTINGS_FIELDS));
    for (heading, name) in [("\nSIGNS\n", "signer"), ("\nALTERNATIVE SIGNER\n", "other_signer")] {
        let signer = render_section(name, &SIGNER_FIELDS);
        if !signer.is_empty() {
            out.extend([heading, &signer]);
        }
    }
    if vo.get("requested_ms").is_some() {
        out.extend(["\na key has been waiting for its certificate since ", &format_cell(vo, "requested_ms"), "\n"]);
    }
    if let Some(request) = vo.get("certificate_request").and_then(Value::as_str) {
        let next = format!("woadctl voms import-certificate {} --certificate FILE", format_cell(vo, "name"));
        out.extend(["\nHave this request signed by a CA, then run: ", &next, "\n\n", request]);
    }
    let warnings = vo.get("warnings").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
    let warnings: String = warnings.flat_map(|text| ["! ", text, "\n"]).collect();
    if warnings.is_empty() { out } else { format!("{out}\n{warnings}") }
}

pub(super) fn render_vo_list(response: &Value) -> String {
    let rows = extract_rows(response, "vos", &["name", "host", "port"]);
    let vos = response.get("vos").and_then(Value::as_array).into_iter().flatten();
    let expiry = vos.map(|vo| vo.get("signer").map_or_else(|| "-".to_owned(), |signer| format_cell(signer, "ends_ms")));
    let rows: Vec<_> = rows.into_iter().zip(expiry).map(|(row, expiry)| [row, vec![expiry]].concat()).collect();
    render_columns(&["NAME", "HOST", "PORT", "CERTIFICATE EXPIRES"], &rows)
}

/// Renders what each VO's attribute certificates would contain for a user.
pub(in crate::commands) fn render_voms_explanation(response: &Value) -> String {
    // Certificate subjects contain spaces, so they need another separator.
    let subjects = response.get("subjects").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
    let format_subject = |text: &str| X500Name::parse(text).map_or_else(|_| text.to_owned(), |name| name.to_string());
    let subjects = subjects.map(format_subject).collect::<Vec<_>>().join(" · ");
    let user = json!({ "user_name": format_cell(response, "user_name"), "subjects": subjects });
    let user = render_key_values(&user, &[("user name", "user_name"), ("certificates", "subjects")]);
    let vos = response.get("vos").and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
    if vos.is_empty() {
        return format!("{user}\nthe realm has no VO\n");
    }
    vos.iter().fold(user, |out, vo| {
        let mut vo = vo.clone();
        crate::commands::explain::relabel_denial(&mut vo, "verdict");
        let verdict =
            render_key_values(&vo, &[("VO", "vo"), ("verdict", "verdict"), ("reason", "why"), ("FQANs", "fqans")]);
        let groups = extract_rows(&vo, "groups", &["group", "fqan", "told", "scope"]);
        format!("{out}\n{verdict}\n{}", render_columns(&["GROUP", "FQAN", "INCLUDED", "TOKEN SCOPE"], &groups))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn vo_is_shown_with_the_next_step() {
        let signer = json!({"subject": "/CN=voms", "issuer": "/CN=CA", "ends_ms": null});
        let vo = json!({
            "name": "cms", "host": "voms.example.org", "port": 15000, "settings": {"short_fqans": false},
            "signer": signer, "warnings": ["renew it"],
        });
        let expected = "name  cms\nhost  voms.example.org\nport  15000\n\nshort FQANs  no\n\n\
            SIGNS\ncertificate  /CN=voms\nissuer       /CN=CA\n\n! renew it\n";
        assert_eq!(render_vo(&vo), expected);
        assert_eq!(render_vo_list(&json!({ "vos": [vo] })).lines().nth(1), Some("cms   voms.example.org  15000  -"));
    }

    #[test]
    fn user_groups_are_explained() {
        let group = json!({"group": "cms/a", "fqan": "/cms/a", "told": "always", "scope": "wlcg.groups"});
        let vo = json!({"vo": "cms", "verdict": "issued", "fqans": ["/cms", "/cms/a"], "groups": [group]});
        let response = json!({"user_name": "alice", "subjects": ["CN=Al Ice", "CN=B"], "vos": [vo]});
        let expected = "user name     alice\ncertificates  /CN=Al Ice · /CN=B\n\n\
            VO       cms\nverdict  issued\nFQANs    /cms /cms/a\n\n\
            GROUP  FQAN    INCLUDED  TOKEN SCOPE\ncms/a  /cms/a  always    wlcg.groups\n";
        assert_eq!(render_voms_explanation(&response), expected);
    }
}
