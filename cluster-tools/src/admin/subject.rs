//! The objects that a request refers to, so that an error message can name them.

use percent_encoding::percent_decode_str;
use serde_json::Value;

use super::Call;

/// The collections of the API, each with the noun for one of its items.
const COLLECTIONS: [(&str, &str); 12] = [
    ("realms", "realm"),
    ("users", "user"),
    ("groups", "group"),
    ("clients", "client"),
    ("scope-policies", "policy"),
    ("exchange-policies", "exchange policy"),
    ("identity-managers", "identity source"),
    ("members", "user"),
    ("managers", "user"),
    ("sessions", "session"),
    ("audit", "event"),
    ("keys", "signing key"),
];
/// The body fields that may hold the name of the object to create.
const NAMES: [&str; 4] = ["user_name", "full_name", "client_id", "id"];

/// The objects that a request refers to, from the realm inwards.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Subject(Vec<(&'static str, String)>);

impl Subject {
    pub(super) fn of(call: &Call) -> Self {
        let (path, query) = call.path.split_once('?').unwrap_or((&call.path, ""));
        // Start with the objects that the body refers to besides the main one, such as the group of a policy.
        let beside = |noun| Some((noun, call.body.as_ref()?.get(noun)?.as_str()?.to_owned()));
        let mut objects: Vec<_> = ["user", "group", "client"].into_iter().filter_map(beside).collect();
        let person = query.split('&').find_map(|pair| pair.strip_prefix("person="));
        objects.extend(person.map(|name| ("user", percent_decode_str(name).decode_utf8_lossy().into_owned())));
        let mut segments = path.split('/').skip_while(|segment| *segment != "realms").peekable();
        while let Some(segment) = segments.next() {
            let Some((_, noun)) = COLLECTIONS.iter().find(|(name, _)| *name == segment) else { continue };
            // Events are numbered. Any other segment in this position is an operation on the whole collection.
            let is_name = |name: &&str| !name.is_empty() && (*noun != "event" || name.parse::<u64>().is_ok());
            let name = match segments.next_if(is_name) {
                Some(name) => percent_decode_str(name).decode_utf8_lossy().trim_start_matches("name:").to_owned(),
                None => match named(call.body.as_ref()) {
                    Some(name) => name,
                    None => continue,
                },
            };
            objects.push((*noun, name));
        }
        Self(objects)
    }

    /// Returns the name of the innermost object of this kind.
    fn name(&self, noun: &str) -> Option<&str> {
        self.0.iter().rfind(|(known, _)| *known == noun).map(|(_, name)| name.as_str())
    }

    /// Returns a message that names the missing object and the command that lists the existing ones. `kind` is the
    /// problem type.
    pub(crate) fn missing(&self, kind: &str) -> Option<String> {
        let noun = kind.strip_prefix("no-such-")?;
        let name = self.name(noun)?;
        let realm = self.name("realm").unwrap_or_default();
        Some(match noun {
            "realm" => format!("there is no realm {name}; woadctl realm list shows all"),
            "user" => format!("there is no user {name} in realm {realm}; woadctl user list --search TEXT finds users"),
            "group" | "client" | "policy" => {
                format!("there is no {noun} {name} in realm {realm}; woadctl {noun} list shows all")
            }
            _ => format!("there is no {noun} {name}"),
        })
    }

    /// Returns the innermost object, such as `user alice`.
    pub(crate) fn innermost(&self) -> Option<String> {
        self.0.last().map(|(noun, name)| format!("{noun} {name}"))
    }
}

/// Returns the name in the body of a create request.
fn named(body: Option<&Value>) -> Option<String> {
    let body = body?;
    let client = || body.pointer("/client/client_name")?.as_str();
    let name = NAMES.iter().find_map(|name| body.get(*name)?.as_str()).or_else(client);
    let name = name.filter(|name| !name.is_empty())?;
    Some(name.to_owned())
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use woad_admin_api::{cluster, group, realm, user};

    use super::*;

    #[test]
    fn a_refusal_names_what_it_is_about() {
        let member = Call::ask(&group::ADD_MEMBER, &["vo", "name:atlas/a b", "name:alice"]);
        let subject = Subject::of(&member);
        let missing = |kind: &str| subject.missing(kind).unwrap_or_default();
        assert!(missing("no-such-user").starts_with("there is no user alice in realm vo; "));
        assert!(missing("no-such-group").starts_with("there is no group atlas/a b in realm vo; "));
        assert!(missing("no-such-realm").starts_with("there is no realm vo; "));
        assert_eq!((missing("exists"), missing("no-such-client")), (String::new(), String::new()));
        assert_eq!(subject.innermost().as_deref(), Some("user alice"));

        let mut create = Call::ask(&user::CREATE, &["vo"]);
        create.body = Some(json!({"password": "s3cret", "user_name": "bob"}));
        assert_eq!(Subject::of(&create).innermost().as_deref(), Some("user bob"));
        create = Call::ask(&woad_admin_api::client::CREATE, &["vo"]);
        create.body = Some(json!({"client": {"client_name": "Wiki"}}));
        assert_eq!(Subject::of(&create).innermost().as_deref(), Some("client Wiki"));
        let mut explain = Call::ask(&realm::EXPLAIN_TOKEN, &["vo"]);
        explain.body = Some(json!({"client": "job"}));
        let subject = Subject::of(&explain);
        assert!(subject.missing("no-such-client").unwrap().starts_with("there is no client job in realm vo; "));
        assert_eq!(subject.innermost().as_deref(), Some("realm vo"));
        let search = Call::ask(&cluster::SEARCH_REALM_EVENTS, &["vo"]).with("event", "x").with("person", "al ice");
        let subject = Subject::of(&search);
        assert!(subject.missing("no-such-user").unwrap().starts_with("there is no user al ice in realm vo; "));
        assert_eq!(subject.innermost().as_deref(), Some("realm vo"));
        let erase = Call::ask(&cluster::ERASE_REALM_EVENT, &["vo", "17"]);
        assert_eq!(Subject::of(&erase).innermost().as_deref(), Some("event 17"));
        assert_eq!(Subject::of(&Call::ask(&realm::LIST, &[])), Subject::default());
        assert_eq!(Subject::of(&Call::ask(&cluster::REMOVE, &["3"])), Subject::default());
    }
}
