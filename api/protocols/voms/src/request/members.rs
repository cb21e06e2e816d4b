//! Requests for the members of a VO, sent by SOAP or as a plain GET.

use super::attributes::sanitise;
use super::head::RequestHead;
use crate::xml;

const METHOD: &str = "getGridmapUsers";

/// A request for the members of a VO.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListMembersRequest {
    /// The VO in the path.
    pub vo: String,
    /// The group or role whose members to list; `None` for the whole VO.
    pub group: Option<String>,
}

/// Extracts the VO name from `/voms/VO/services/VOMSCompatibility`.
pub(super) fn vo_from_path(path: &str) -> Option<&str> {
    path.trim_end_matches('/').strip_prefix("/voms/")?.strip_suffix("/services/VOMSCompatibility")
}

pub(super) fn parse(head: &RequestHead, vo: &str, body: &[u8]) -> Result<ListMembersRequest, String> {
    let (method, group) = if head.method == "GET" {
        let query_param = |name| head.query.iter().find(|(key, _)| key == name).map(|(_, value)| value.clone());
        (query_param("method").unwrap_or_default(), query_param("container"))
    } else {
        let elements = xml::parse(body)?;
        let in_body = elements.iter().skip_while(|element| element.depth != 1 || element.name != "Body").skip(1);
        let mut call = in_body.take_while(|element| element.depth > 1);
        let method = call.next().map_or_default(|element| element.name.clone());
        (method, call.next().map(|element| element.text.clone()))
    };
    if method != METHOD {
        return Err(format!("the method \"{}\" is not supported; use {METHOD}", sanitise(&method)));
    }
    Ok(ListMembersRequest { vo: vo.to_owned(), group: group.filter(|group| !group.is_empty()) })
}
