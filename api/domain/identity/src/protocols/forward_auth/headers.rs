//! The headers that identify a user to the application.

use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};

use super::error::ForwardAuthDenial;
use crate::clients::client::Client;
use crate::tokens::token::ReleasedIdentity;

/// The names of the identity headers.
pub const IDENTITY_HEADERS: [&str; 5] =
    ["remote-user", "remote-subject", "remote-name", "remote-email", "remote-groups"];
/// Stands for a missing value. If a header is empty or absent, some versions of Caddy pass on the visitor's own.
const NONE: &str = "-";
/// Maximum length of the list of groups. The guide's buffer size for nginx depends on it.
const MAX_GROUPS_BYTES: usize = 32 * 1024;
/// The ASCII characters that could be read as a separator, a quote, an escape or a proxy's placeholder.
const ESCAPED: &AsciiSet = &CONTROLS.add(b'%').add(b',').add(b';').add(b'|').add(b'"').add(b'\\').add(b'{').add(b'}');

/// Whether an application could mistake this lower-case name for that of an identity header, as CGI does with
/// `remote_user`. A proxy replaces only the exact names.
#[must_use]
pub fn is_identity_header_alias(name: &str) -> bool {
    let normalised = || name.bytes().map(|byte| if byte.is_ascii_alphanumeric() { byte } else { b'-' });
    IDENTITY_HEADERS.into_iter().any(|header| header != name && normalised().eq(header.bytes()))
}

/// Encodes text as non-empty printable ASCII. Different texts stay different, even after a parser has trimmed them.
fn encode(text: &str) -> String {
    let encoded = utf8_percent_encode(text, ESCAPED).to_string();
    match text {
        "" => NONE.to_owned(),
        NONE => "%2D".to_owned(),
        _ if text.trim() == text => encoded,
        _ => encoded.replace(' ', "%20"),
    }
}

/// Returns the values of [`IDENTITY_HEADERS`], in that order.
pub(super) fn build_values(client: &Client, identity: &ReleasedIdentity) -> Result<[String; 5], ForwardAuthDenial> {
    let subject = identity.subject.to_string();
    // A client gets either names or IDs for all users. Otherwise a user could take another's ID as their name.
    let user = if client.pairwise_sector.is_empty() && client.scope.split(' ').any(|scope| scope == "profile") {
        encode(identity.user_name.as_deref().ok_or(ForwardAuthDenial::UserNameWithheld)?)
    } else {
        subject.clone()
    };
    let groups = identity.groups.iter().map(String::as_str).map(encode).collect::<Vec<_>>().join(",");
    if groups.len() > MAX_GROUPS_BYTES {
        return Err(ForwardAuthDenial::TooManyGroups);
    }
    Ok([
        user,
        subject,
        encode(identity.name.as_deref().unwrap_or_default()),
        encode(identity.verified_email.as_deref().unwrap_or_default()),
        if groups.is_empty() { NONE.to_owned() } else { groups },
    ])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::UserId;
    use crate::tokens::scope::ScopeList;

    fn member_of(groups: Vec<String>) -> ReleasedIdentity {
        let scopes = ScopeList::default();
        ReleasedIdentity { scopes, subject: UserId([1; 16]), user_name: None, name: None, verified_email: None, groups }
    }

    #[test]
    fn any_text_becomes_an_unambiguous_header_value() {
        for (text, expected) in [
            ("", "-"),
            ("-", "%2D"),
            ("%2D", "%252D"),
            ("Zoë Ng", "Zo%C3%AB Ng"),
            (" admin ", "%20admin%20"),
            ("a\r\nb", "a%0D%0Ab"),
            ("{env.HOME}", "%7Benv.HOME%7D"),
        ] {
            assert_eq!(encode(text), expected);
        }
    }

    #[test]
    fn groups_are_neither_split_nor_truncated() {
        let header = |groups| build_values(&Client::default(), &member_of(groups)).map(|[.., groups]| groups);
        assert_eq!(header(vec!["cms/ops".into(), "x,admin".into()]).unwrap(), "cms/ops,x%2Cadmin");
        assert_eq!(header(vec!["g".repeat(40); 700]).unwrap().split(',').count(), 700);
        assert_eq!(header(vec!["g".repeat(40); 900]), Err(ForwardAuthDenial::TooManyGroups));
    }

    #[test]
    fn an_id_never_replaces_a_withheld_username() {
        let client = Client { scope: "openid profile".into(), ..Client::default() };
        assert_eq!(build_values(&client, &member_of(Vec::new())), Err(ForwardAuthDenial::UserNameWithheld));
    }
}
