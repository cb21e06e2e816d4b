//! Requests for the members of a VO, sent by SOAP or as a plain GET.

use super::ask::short;
use super::head::Head;
use crate::xml;

const METHOD: &str = "getGridmapUsers";

/// A request for the members of a VO.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MembersAsk {
    /// The VO in the path.
    pub vo: String,
    /// The group or role whose members to list; `None` for the whole VO.
    pub group: Option<String>,
}

/// Extracts the VO name from `/voms/VO/services/VOMSCompatibility`.
pub(super) fn vo(path: &str) -> Option<&str> {
    path.trim_end_matches('/').strip_prefix("/voms/")?.strip_suffix("/services/VOMSCompatibility")
}

pub(super) fn read(head: &Head, vo: &str, body: &[u8]) -> Result<MembersAsk, String> {
    let (method, group) = if head.method == "GET" {
        let value = |name| head.query.iter().find(|(key, _)| key == name).map(|(_, value)| value.clone());
        (value("method").unwrap_or_default(), value("container"))
    } else {
        let elements = xml::read(body)?;
        let in_body = elements.iter().skip_while(|one| one.depth != 1 || one.name != "Body").skip(1);
        let mut call = in_body.take_while(|one| one.depth > 1);
        let method = call.next().map(|one| one.name.clone()).unwrap_or_default();
        (method, call.next().map(|one| one.text.clone()))
    };
    if method != METHOD {
        return Err(format!("the method \"{}\" is not offered; {METHOD} is", short(&method)));
    }
    Ok(MembersAsk { vo: vo.to_owned(), group: group.filter(|group| !group.is_empty()) })
}
