//! Fetches the resources of a SCIM server page by page.

use std::collections::BTreeSet;

use reqwest::Client;
use serde_json::Value;

use super::{ImportScimArgs, get_attribute, get_str, iter_array};
use crate::error::CliError;
use crate::external_http;
use crate::import::records::Progress;
use crate::output::print_note;

/// Fetches all resources of a type. Fails if the server returns fewer than it counts, because users would otherwise be
/// omitted silently.
pub(super) async fn fetch_all(
    client: &Client,
    args: &ImportScimArgs,
    token: &str,
    kind: &'static str,
) -> Result<Vec<Value>, CliError> {
    let mut resources = Vec::new();
    let mut ids = BTreeSet::new();
    let progress = Progress::new(print_note);
    let address = format!("{}/{kind}", args.from.as_str().trim_end_matches('/'));
    let abort = |reason: String| CliError::Aborted(format!("{address} {reason}; nothing was written"));
    let mut start = 1;
    // Whether the next request only confirms that the list has ended.
    let mut is_probably_complete = false;
    let mut has_reached_total = false;
    progress.begin(kind, None);
    loop {
        let build_request = || {
            let request = client.get(&address).query(&[("startIndex", start), ("count", usize::from(args.page_size))]);
            request.bearer_auth(token).header("accept", "application/scim+json, application/json")
        };
        let (status, body) = external_http::send_with_retries(build_request, &args.from).await?;
        let page = serde_json::from_slice::<Value>(&body).ok().filter(|_| status == 200);
        let total = page.as_ref().and_then(|page| get_attribute(page, "totalResults").as_u64());
        let (page, total) = match page.zip(total) {
            Some(found) => found,
            // Some servers reject a request for a page after the last.
            None if is_probably_complete || (has_reached_total && matches!(status, 400 | 404 | 416)) => {
                print_note(&format!("{address} returned {status} for the page after its last resource"));
                break;
            }
            None => return Err(abort(format!("returned {status} without a SCIM list response"))),
        };
        let listed: Vec<&Value> = iter_array(&page, "Resources").collect();
        if listed.iter().any(|resource| get_str(resource, "id").is_empty()) {
            return Err(abort("returned a resource without a string as its id".to_owned()));
        }
        let before = resources.len();
        start += listed.len();
        resources
            .extend(listed.iter().copied().filter(|resource| ids.insert(get_str(resource, "id").to_owned())).cloned());
        progress.advance((resources.len() - before) as u64);
        has_reached_total = resources.len() as u64 >= total;
        is_probably_complete = has_reached_total && listed.len() < usize::from(args.page_size);
        // Some servers give the size of the page as the total, so that only an empty page marks the end.
        let may_continue = listed.len() as u64 >= total && resources.len() > before;
        if has_reached_total && !may_continue {
            break;
        }
        if resources.len() == before {
            return Err(abort(format!("reports {total} resources but returned {before}")));
        }
    }
    progress.end();
    Ok(resources)
}
