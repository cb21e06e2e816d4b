//! `GET /scim/Users`: lists users.

use axum::Json;
use woad_http::IamError;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_scim_resources::filter;
use woad_scim_resources::list::{ListQuery, find_ids};
use woad_scim_resources::schema::USERS;

use super::PartialUser;
use crate::operation::{IamCall, ListResponse, ScimResponse};
use crate::scim::projection::AttributeProjection;
use crate::scim::{filters, parse_page};

/// Lists users with the requested attributes, omitting the PEM of their certificates.
pub(super) async fn handle(call: IamCall) -> Result<ScimResponse<Json<ListResponse<PartialUser>>>, IamError> {
    let page = parse_page(&call)?;
    let attributes = AttributeProjection::from_call(&call);
    let filter = match (call.param("filters"), call.param("filter")) {
        (Some(text), _) => Some(filters::parse(text)?),
        (None, Some(text)) => Some(filter::parse(text).map_err(|error| IamError::bad_request(error.to_string()))?),
        (None, None) => None,
    };
    let query = ListQuery::by_index(filter, page.range().start + 1, page.count());
    let list = call.find_page(
        Permission::ReadUsers,
        page,
        |access, lists| {
            Ok(find_ids(access, lists, &USERS, &query)?.map_err(|error| IamError::bad_request(error.to_string()))?)
        },
        |access, renderer, id| {
            let Some(user) = access.user(UserId(id))? else { return Ok(None) };
            let mut user = renderer.render_user(&user)?;
            for certificate in user.indigo.iter_mut().flat_map(|extension| &mut extension.certificates) {
                certificate.pem_encoded_certificate.clear();
            }
            Ok(Some(PartialUser(attributes.apply(&user)?)))
        },
    );
    list.await.map(|list| ScimResponse(Json(list.with_scim_schema())))
}
