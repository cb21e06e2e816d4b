//! Typed path parameters, deserialized by name.
//!
//! A path type is a struct with one `String` field for each `{name}` in the route's template. Handlers parse the values
//! themselves, so that they can check permissions before they report a malformed ID.

use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::error::ErrorFormat;
use crate::incoming::{IncomingRequest, Rejection, deserialize_path};
use crate::route::{RequirementKind, RouteRequirement};

/// The path type of a handler that takes no path parameters.
#[derive(Clone, Copy, Debug, Deserialize)]
pub struct NoPath {}

/// A request that meets the requirement `C`, with its path parameters as a `P`.
///
/// `C` must reject an invalid path ([`IncomingRequest::path`]) itself, which determines the order of its checks and the
/// format of the error.
pub struct WithPath<C, P>(pub C, pub P);

impl<S: Sync, C: RouteRequirement<S>, P: DeserializeOwned + Send> RouteRequirement<S> for WithPath<C, P> {
    const KIND: RequirementKind = C::KIND;

    fn accepts_template(template: &str) -> bool {
        matches_template::<P>(template, C::OWN_PATH_PARAMS)
    }

    async fn admit(state: &S, mut incoming: IncomingRequest) -> Result<Self, Rejection> {
        let path = incoming.path::<P>().await;
        let call = C::admit(state, incoming).await?;
        Ok(Self(call, path.map_err(|error| error.respond(ErrorFormat::Problem))?))
    }
}

/// Returns whether `P` requires exactly the parameters in a template, apart from the `ignored` ones.
#[must_use]
pub fn matches_template<P: DeserializeOwned>(template: &str, ignored: &[&str]) -> bool {
    let names = template.split('{').skip(1).filter_map(|rest| rest.trim_start_matches('*').split('}').next());
    let names: Vec<&str> = names.filter(|name| !ignored.contains(name)).collect();
    let is_valid_without = |omitted: Option<&str>| {
        deserialize_path::<P>(names.iter().filter(|name| Some(**name) != omitted).map(|name| (*name, "value"))).is_ok()
    };
    is_valid_without(None) && !names.iter().any(|name| is_valid_without(Some(name)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Deserialize)]
    struct MemberPath {
        group: String,
        user: String,
    }

    #[test]
    fn parameters_are_read_by_name() {
        let path: MemberPath =
            deserialize_path([("user", "7"), ("realm", "vo"), ("group", "a/b")].into_iter()).unwrap();
        assert_eq!((path.group.as_str(), path.user.as_str()), ("a/b", "7"));
    }

    #[test]
    fn path_type_must_have_exactly_the_parameters_of_the_template() {
        assert!(matches_template::<MemberPath>("/{user}/in/{*group}", &[]));
        assert!(matches_template::<MemberPath>("/{realm}/{group}/{user}", &["realm"]));
        assert!(matches_template::<NoPath>("/groups", &[]));
        for template in ["/groups", "/{group}", "/{group}/{id}", "/{realm}/{group}/{user}"] {
            assert!(!matches_template::<MemberPath>(template, &[]), "{template}");
        }
        assert!(!matches_template::<NoPath>("/{group}", &[]));
    }

    #[test]
    #[cfg(debug_assertions)]
    #[should_panic(expected = "does not match the handler's path type")]
    fn route_with_the_wrong_path_type_cannot_be_declared() {
        let handler = |_: crate::Services, _: WithPath<crate::PageCall, MemberPath>| async {};
        let _ = crate::Route::get("/groups/{id}", handler);
    }
}
