//! The objects that a request refers to, so that an error message can name them.

use percent_encoding::percent_decode_str;
use serde_json::Value;

use super::ApiCall;

/// The collections of the API, each with the noun for one of its items.
const COLLECTIONS: [(&str, &str); 13] = [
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
    ("vos", "VO"),
];
/// The body fields that may hold the name of the object to create.
const NAME_FIELDS: [&str; 4] = ["user_name", "full_name", "client_id", "id"];

/// The objects that a request refers to, from the realm inwards.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct RequestSubject(Vec<(&'static str, String)>);

impl RequestSubject {
    pub(super) fn from_call(call: &ApiCall) -> Self {
        let (path, query) = call.path.split_once('?').unwrap_or((&call.path, ""));
        // Start with the objects that the body refers to besides the main one, such as the group of a policy.
        let from_body = |noun| Some((noun, call.body.as_ref()?.get(noun)?.as_str()?.to_owned()));
        let mut objects: Vec<_> = ["user", "group", "client"].into_iter().filter_map(from_body).collect();
        let user = query.split('&').find_map(|pair| pair.strip_prefix("person="));
        objects.extend(user.map(|name| ("user", percent_decode_str(name).decode_utf8_lossy().into_owned())));
        let message = path.strip_prefix("/v1/cluster/messages/").and_then(|rest| rest.split('/').next());
        objects.extend(message.map(|id| ("message", percent_decode_str(id).decode_utf8_lossy().into_owned())));
        let mut segments = path.split('/').skip_while(|segment| *segment != "realms").peekable();
        while let Some(segment) = segments.next() {
            // The keys of a federation entity are not the realm's signing keys.
            if segment == "federation" {
                break;
            }
            let Some((_, noun)) = COLLECTIONS.iter().find(|(name, _)| *name == segment) else { continue };
            // Events are numbered. Any other segment in this position is an operation on the whole collection.
            let is_name = |name: &&str| !name.is_empty() && (*noun != "event" || name.parse::<u64>().is_ok());
            let name = match segments.next_if(is_name) {
                Some(name) => percent_decode_str(name).decode_utf8_lossy().trim_start_matches("name:").to_owned(),
                None => match name_from_body(call.body.as_ref()) {
                    Some(name) => name,
                    None => continue,
                },
            };
            objects.push((*noun, name));
        }
        Self(objects)
    }

    /// Returns the name of the innermost object of this kind.
    fn find_name(&self, noun: &str) -> Option<&str> {
        self.0.iter().rfind(|(kind, _)| *kind == noun).map(|(_, name)| name.as_str())
    }

    /// Returns a message that names the missing object and the command that lists the existing ones. `kind` is the
    /// problem type.
    pub(crate) fn not_found_message(&self, kind: &str) -> Option<String> {
        let noun = match kind.strip_prefix("no-such-")? {
            "identity-manager" => "identity source",
            "vo" => "VO",
            other => other,
        };
        let name = self.find_name(noun)?;
        let realm = self.find_name("realm").unwrap_or_default();
        Some(match noun {
            "realm" => format!("there is no realm {name}; woadctl realm list shows all"),
            "user" => format!("there is no user {name} in realm {realm}; woadctl user list --search TEXT finds users"),
            "group" | "client" | "policy" => {
                format!("there is no {noun} {name} in realm {realm}; woadctl {noun} list shows all")
            }
            "identity source" => format!("there is no {noun} {name} in realm {realm}; woadctl source list shows all"),
            "VO" => format!("there is no VO {name} in realm {realm}; woadctl voms list shows all"),
            _ => format!("there is no {noun} {name}"),
        })
    }

    /// Returns the innermost object, such as `user alice`.
    pub(crate) fn innermost(&self) -> Option<String> {
        self.0.last().map(|(noun, name)| format!("{noun} {name}"))
    }
}

/// Returns the name in the body of a create request.
fn name_from_body(body: Option<&Value>) -> Option<String> {
    let body = body?;
    let client_name = || body.pointer("/client/client_name")?.as_str();
    let name = NAME_FIELDS.iter().find_map(|name| body.get(*name)?.as_str()).or_else(client_name);
    let name = name.filter(|name| !name.is_empty())?;
    Some(name.to_owned())
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use woad_admin_api::{audit, cluster, explain, group, realm, user};

    use super::*;

    #[test]
    fn error_names_the_object_of_the_request() {
        let member = ApiCall::new(&group::ADD_MEMBER, &["vo", "name:atlas/a b", "name:alice"]);
        let subject = RequestSubject::from_call(&member);
        let missing_message = |kind: &str| subject.not_found_message(kind).unwrap_or_default();
        assert!(missing_message("no-such-user").starts_with("there is no user alice in realm vo; "));
        assert!(missing_message("no-such-group").starts_with("there is no group atlas/a b in realm vo; "));
        assert!(missing_message("no-such-realm").starts_with("there is no realm vo; "));
        assert_eq!((missing_message("exists"), missing_message("no-such-client")), (String::new(), String::new()));
        assert_eq!(subject.innermost().as_deref(), Some("user alice"));

        let mut create = ApiCall::new(&user::CREATE, &["vo"]);
        create.body = Some(json!({"password": "s3cret", "user_name": "bob"}));
        assert_eq!(RequestSubject::from_call(&create).innermost().as_deref(), Some("user bob"));
        create = ApiCall::new(&woad_admin_api::client::CREATE, &["vo"]);
        create.body = Some(json!({"client": {"client_name": "Wiki"}}));
        assert_eq!(RequestSubject::from_call(&create).innermost().as_deref(), Some("client Wiki"));
        let mut explain = ApiCall::new(&explain::EXPLAIN_TOKEN, &["vo"]);
        explain.body = Some(json!({"client": "job"}));
        let subject = RequestSubject::from_call(&explain);
        assert!(
            subject.not_found_message("no-such-client").unwrap().starts_with("there is no client job in realm vo; ")
        );
        assert_eq!(subject.innermost().as_deref(), Some("realm vo"));
        let search = ApiCall::new(&audit::SEARCH_REALM_EVENTS, &["vo"]).query("event", "x").query("person", "al ice");
        let subject = RequestSubject::from_call(&search);
        assert!(
            subject.not_found_message("no-such-user").unwrap().starts_with("there is no user al ice in realm vo; ")
        );
        assert_eq!(subject.innermost().as_deref(), Some("realm vo"));
        let erase = ApiCall::new(&audit::ERASE_REALM_EVENT, &["vo", "17"]);
        assert_eq!(RequestSubject::from_call(&erase).innermost().as_deref(), Some("event 17"));
        assert_eq!(RequestSubject::from_call(&ApiCall::new(&realm::LIST, &[])), RequestSubject::default());
        assert_eq!(RequestSubject::from_call(&ApiCall::new(&cluster::REMOVE, &["3"])), RequestSubject::default());
    }
}
