//! The port on which browsers are asked for a certificate, and the host that the user came from.

use axum::response::Response;
use url::form_urlencoded::Serializer;
use woad_http::host;
use woad_http::page::{PageCall, PageFault};
use woad_identity::realm::HostName;

use crate::error::PageError;
use crate::page;
use crate::visit::Visit;

/// The parameter with the host and port that the user came from.
const FROM: &str = "from";

/// The origin of a request on the port where browsers are asked for a certificate.
pub(super) struct Place {
    /// The host that the user came from, if that is another port or host name of the realm.
    pub(super) from: Option<HostName>,
}

impl Place {
    /// Returns the URL of one of our pages on the host that the user came from.
    pub(super) fn back(&self, path: &str) -> String {
        self.from.as_ref().map_or_else(|| path.to_owned(), |from| format!("https://{}{path}", from.as_str()))
    }
}

/// Returns the host at which this user can present a certificate, if that is possible at all.
pub(crate) fn offered(visit: &Visit) -> Option<HostName> {
    let here = host::host(&visit.call.parts).ok()?;
    visit.services.certificates.as_ref()?.entrance(&visit.call.realm.row, &here)
}

/// Returns the request's origin, or a redirect to the port where browsers are asked for a certificate if the page was
/// opened on another port.
pub(super) fn arrive(visit: &Visit) -> Result<Result<Place, Response>, PageError> {
    let nowhere = || visit.fail(PageFault::NotFound);
    let here = host::host(&visit.call.parts).map_err(|_| nowhere())?;
    let there = offered(visit).ok_or_else(nowhere)?;
    if here == there {
        return Ok(Ok(Place { from: from(&visit.call, &here) }));
    }
    let mut query = Serializer::new(String::new());
    query.append_pair(FROM, here.as_str());
    if let Some(text) = visit.call.query.get("continue") {
        query.append_pair("continue", text);
    }
    let path = visit.call.parts.uri.path();
    Ok(Err(page::see_other(&format!("https://{}{path}?{}", there.as_str(), query.finish()))))
}

/// Parses the `from` parameter. Only the realm's own hosts are accepted, so that no link can redirect users from here
/// to another site.
fn from(call: &PageCall, here: &HostName) -> Option<HostName> {
    let text = call.form.get(FROM).or_else(|| call.query.get(FROM))?;
    let from = HostName::parse(text).ok().filter(|from| from != here)?;
    call.realm.row.hosts.iter().any(|own| own == from.as_str()).then_some(from)
}
