//! Entity tags (RFC 7644 §3.14): `W/"<revision>"`, the revision at which a resource or its memberships last changed.

use http::HeaderMap;
use http::header::{HeaderName, IF_MATCH, IF_NONE_MATCH};
use raft_store_core::{AbortError, Revision};
use woad_identity::transaction_step::HandlerError;

use crate::error::ScimApiError;

/// A conditional header cannot be parsed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0} must be * or a list of entity tags")]
pub(crate) struct MalformedConditionError(&'static str);

/// The tags in a conditional header.
#[derive(Clone, Debug, PartialEq, Eq)]
enum EtagCondition {
    /// `*`, which matches any version.
    Any,
    /// A list of tags, one of which must match.
    OneOf(Vec<String>),
}

/// The preconditions of a request (RFC 9110 §13.1).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Preconditions {
    if_match: Option<EtagCondition>,
    if_none_match: Option<EtagCondition>,
}

impl Preconditions {
    /// Parses `If-Match` and `If-None-Match`.
    ///
    /// # Errors
    /// When a header is neither `*` nor a list of entity tags.
    pub(crate) fn from_headers(headers: &HeaderMap) -> Result<Self, MalformedConditionError> {
        Ok(Self {
            if_match: EtagCondition::from_header(headers, &IF_MATCH, "If-Match")?,
            if_none_match: EtagCondition::from_header(headers, &IF_NONE_MATCH, "If-None-Match")?,
        })
    }

    /// Rejects a change to a resource that does not meet the preconditions. Its revision is read only if there are any.
    pub(crate) fn check(
        &self,
        revision: impl FnOnce() -> Result<Revision, AbortError>,
    ) -> Result<(), HandlerError<ScimApiError>> {
        let is_unconditional = self.if_match.is_none() && self.if_none_match.is_none();
        if is_unconditional || self.allows_change(revision()?) {
            Ok(())
        } else {
            Err(ScimApiError::precondition_failed().into())
        }
    }

    /// Returns whether `If-Match` allows the request to proceed.
    pub(crate) fn matches(&self, revision: Revision) -> bool {
        self.if_match.as_ref().is_none_or(|condition| condition.matches(revision))
    }

    /// Returns whether `If-None-Match` shows that the caller already has this revision.
    pub(crate) fn is_not_modified(&self, revision: Revision) -> bool {
        self.if_none_match.as_ref().is_some_and(|condition| condition.matches(revision))
    }

    /// Returns whether the preconditions allow a change.
    pub(crate) fn allows_change(&self, revision: Revision) -> bool {
        self.matches(revision) && !self.is_not_modified(revision)
    }
}

impl EtagCondition {
    fn from_header(
        headers: &HeaderMap,
        header: &HeaderName,
        name: &'static str,
    ) -> Result<Option<Self>, MalformedConditionError> {
        let mut tags = Vec::new();
        let lines: Vec<_> = headers.get_all(header).iter().collect();
        if lines.is_empty() {
            return Ok(None);
        }
        for line in &lines {
            let text = line.to_str().map_err(|_| MalformedConditionError(name))?;
            if text.trim() == "*" && lines.len() == 1 {
                return Ok(Some(Self::Any));
            }
            // A list may have empty elements (RFC 9110 §5.6.1.2).
            for tag in text.split(',').map(str::trim).filter(|tag| !tag.is_empty()) {
                tags.push(opaque_tag(tag).ok_or(MalformedConditionError(name))?.to_owned());
            }
        }
        if tags.is_empty() { Err(MalformedConditionError(name)) } else { Ok(Some(Self::OneOf(tags))) }
    }

    /// Returns whether the condition matches this revision. The comparison is weak, since all our tags are weak.
    fn matches(&self, revision: Revision) -> bool {
        match self {
            Self::Any => true,
            Self::OneOf(tags) => tags.iter().any(|tag| *tag == revision.0.to_string()),
        }
    }
}

/// Returns the text between the quotes of an entity tag.
fn opaque_tag(tag: &str) -> Option<&str> {
    let quoted = tag.strip_prefix("W/").unwrap_or(tag);
    let inner = quoted.strip_prefix('"')?.strip_suffix('"')?;
    (!inner.contains('"') && inner.bytes().all(|byte| byte.is_ascii_graphic())).then_some(inner)
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;

    use super::*;

    fn parse_if_match(lines: &[&'static str]) -> Result<Option<EtagCondition>, MalformedConditionError> {
        let mut headers = HeaderMap::new();
        for line in lines {
            headers.append(IF_MATCH, HeaderValue::from_static(line));
        }
        Ok(Preconditions::from_headers(&headers)?.if_match)
    }

    #[test]
    fn conditions_match_any_or_listed_tags() {
        assert_eq!(parse_if_match(&[]), Ok(None));
        assert_eq!(parse_if_match(&["*"]), Ok(Some(EtagCondition::Any)));
        for (lines, expected) in [
            (&["W/\"7\""][..], true),
            (&["\"7\""], true),
            (&["\"6\", W/\"7\""], true),
            (&["\"6\"", "\"7\""], true),
            (&["\"6\""], false),
            (&["\"07\""], false),
            (&["\"\""], false),
            (&[", \"7\","], true),
        ] {
            assert_eq!(parse_if_match(lines).unwrap().unwrap().matches(Revision(7)), expected, "{lines:?}");
        }
        for bad in [&["7"][..], &[""], &["W/7"], &["\"7"], &[","], &["*", "\"7\""], &["w/\"7\""], &["\"7\" \"8\""]] {
            assert!(parse_if_match(bad).is_err(), "{bad:?}");
        }
    }
}
