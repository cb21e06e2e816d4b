//! `GET /scim/Users`.

use axum::Json;
use woad_http::IamError;
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_scim_resources::filter;
use woad_scim_resources::list::{Query, found};
use woad_scim_resources::schema::USERS;

use super::PersonPart;
use crate::operation::{Call, ListOf, Scim};
use crate::scim::project::Attributes;
use crate::scim::{filters, page};

/// Lists users with the requested attributes, omitting the PEM of their certificates.
pub(super) async fn handle(call: Call) -> Result<Scim<Json<ListOf<PersonPart>>>, IamError> {
    let (page, attributes) = (page(&call)?, Attributes::of(&call));
    let filter = match (call.text("filters"), call.text("filter")) {
        (Some(text), _) => Some(filters::parse(text)?),
        (None, Some(text)) => Some(filter::parse(text).map_err(|error| IamError::bad(error.to_string()))?),
        (None, None) => None,
    };
    let query = Query::by_number(filter, page.places().start + 1, page.count());
    let list = call.found(
        Right::ReadPeople,
        page,
        |seen, lists| Ok(found(seen, lists, &USERS, &query)?.map_err(|error| IamError::bad(error.to_string()))?),
        |seen, shown, id| {
            let Some(person) = seen.user(UserId(id))? else { return Ok(None) };
            let mut person = shown.person(&person)?;
            for certificate in person.indigo.iter_mut().flat_map(|more| &mut more.certificates) {
                certificate.pem_encoded_certificate.clear();
            }
            Ok(Some(PersonPart(attributes.shown(&person)?)))
        },
    );
    list.await.map(|list| Scim(Json(list.scim())))
}
