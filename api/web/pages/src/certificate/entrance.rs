//! Where browsers are asked for a certificate, and where people came from.

use axum::response::Response;
use url::form_urlencoded::Serializer;
use woad_http::host;
use woad_http::page::{PageCall, PageFault};
use woad_identity::realm::HostName;

use crate::error::PageError;
use crate::page;
use crate::visit::Visit;

/// The parameter with the host and port that the person came from.
const FROM: &str = "from";

/// A request at the port where browsers are asked for a certificate.
pub(super) struct Place {
    /// Where the person came from, if that is another port or name of the realm.
    pub(super) from: Option<HostName>,
}

impl Place {
    /// The address of one of our pages where the person came from.
    pub(super) fn back(&self, path: &str) -> String {
        self.from.as_ref().map_or_else(|| path.to_owned(), |from| format!("https://{}{path}", from.as_str()))
    }
}

/// Where this person can present a certificate, if that is possible at all.
pub(crate) fn offered(visit: &Visit) -> Option<HostName> {
    let here = host::host(&visit.call.parts).ok()?;
    visit.services.certificates.as_ref()?.entrance(&visit.call.realm.row, &here)
}

/// Sends people who open the page at another port to the one where browsers are asked for a certificate.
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

/// Only the realm's own hosts count, so that no link leads people from here to another site.
fn from(call: &PageCall, here: &HostName) -> Option<HostName> {
    let text = call.form.get(FROM).or_else(|| call.query.get(FROM))?;
    let from = HostName::parse(text).ok().filter(|from| from != here)?;
    call.realm.row.hosts.iter().any(|own| own == from.as_str()).then_some(from)
}
