//! The parameters of a list request, from a query string or a `.search` body.

use serde_json::{Map, Value};

use super::cursor::Cursor;
use crate::filter::{self, FilterError, FilterExpr};
use crate::limits::MAX_COUNT;
use crate::projection::ProjectionParams;

const SEARCH_REQUEST_SCHEMA: &str = "urn:ietf:params:scim:api:messages:2.0:SearchRequest";

/// The reason that a list request could not be parsed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum QueryError {
    /// The filter is invalid.
    #[error(transparent)]
    Filter(#[from] FilterError),
    /// A query parameter or a member of the body has an invalid value.
    #[error("{0} has an invalid value")]
    InvalidValue(String),
    /// The body has a member that search requests do not define.
    #[error("the search request has an unknown attribute")]
    UnknownMember,
    /// The body does not declare the `SearchRequest` schema.
    #[error("schemas must contain only the SearchRequest message")]
    InvalidSchemas,
    /// Both index and cursor pagination were requested.
    #[error("startIndex and cursor are mutually exclusive")]
    ConflictingPagination,
    /// `count` is below 1 with a cursor; an empty page could not yield a next cursor.
    #[error("count must be at least 1 when a cursor is used")]
    InvalidCount,
    /// The cursor is malformed.
    #[error("the cursor was not issued by this server")]
    InvalidCursor,
}

/// A parsed list request.
#[derive(Clone, Debug)]
pub struct ListQuery {
    /// Selects the resources to return.
    pub(super) filter: Option<FilterExpr>,
    /// The attribute to sort by.
    pub(super) sort_by: Option<String>,
    /// Whether to sort in descending order. Has no effect without `sortBy`.
    pub(super) descending: bool,
    /// The requested page.
    pub(super) page: Pagination,
    /// The attributes to return for each resource.
    pub(super) projection: ProjectionParams,
}

/// The page that a list request asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Pagination {
    /// Index pagination.
    Index {
        /// The 1-based index of the first result.
        start: usize,
        /// The maximum number of results.
        count: usize,
    },
    /// Cursor pagination.
    Cursor {
        /// The position to continue from; `None` for the first page.
        from: Option<Cursor>,
        /// The maximum number of results; at least one.
        count: usize,
    },
}

impl ListQuery {
    /// Parses the query parameters of a GET request; `get` returns a parameter unless it is empty. An empty `cursor`
    /// requests the first page.
    ///
    /// # Errors
    /// See [`QueryError`].
    pub fn from_parameters<'a>(
        get: impl Fn(&str) -> Option<&'a str>,
        cursor: Option<&str>,
    ) -> Result<Self, QueryError> {
        let integer_param =
            |name| get(name).map(|text| parse_integer(text).ok_or_else(|| invalid_value(name))).transpose();
        Self::new(RawQuery {
            filter: get("filter").map(str::to_owned),
            sort_by: get("sortBy").map(str::to_owned),
            sort_order: get("sortOrder").map(str::to_owned),
            start_index: integer_param("startIndex")?,
            count: integer_param("count")?,
            cursor: cursor.map(str::to_owned),
            projection: ProjectionParams::from_query(get("attributes"), get("excludedAttributes")),
        })
    }

    /// Creates a query for `count` users or groups, beginning at the 1-based index `start`.
    #[must_use]
    pub const fn by_index(filter: Option<FilterExpr>, start: usize, count: usize) -> Self {
        let names = ProjectionParams { included: Vec::new(), excluded: Vec::new() };
        Self { filter, sort_by: None, descending: false, page: Pagination::Index { start, count }, projection: names }
    }

    /// Parses the body of a `.search` request.
    ///
    /// # Errors
    /// See [`QueryError`].
    pub fn from_body(body: Map<String, Value>) -> Result<Self, QueryError> {
        let mut raw = RawQuery::default();
        let mut has_schema = false;
        for (name, value) in body {
            let invalid = || invalid_value(&name);
            match (name.to_ascii_lowercase().as_str(), value) {
                ("schemas", Value::Array(schemas)) => has_schema = *schemas == [Value::from(SEARCH_REQUEST_SCHEMA)],
                (_, Value::Null) => {}
                ("filter", Value::String(text)) => raw.filter = Some(text),
                ("sortby", Value::String(text)) => raw.sort_by = Some(text),
                ("sortorder", Value::String(text)) => raw.sort_order = Some(text),
                ("cursor", Value::String(text)) => raw.cursor = Some(text),
                ("startindex", Value::Number(number)) => {
                    raw.start_index = Some(parse_integer(&number.to_string()).ok_or_else(invalid)?);
                }
                ("count", Value::Number(number)) => {
                    raw.count = Some(parse_integer(&number.to_string()).ok_or_else(invalid)?);
                }
                ("attributes", value) => raw.projection.included = parse_string_list(value).ok_or_else(invalid)?,
                ("excludedattributes", value) => {
                    raw.projection.excluded = parse_string_list(value).ok_or_else(invalid)?;
                }
                ("filter" | "sortby" | "sortorder" | "cursor" | "startindex" | "count", _) => return Err(invalid()),
                _ => return Err(QueryError::UnknownMember),
            }
        }
        if !has_schema {
            return Err(QueryError::InvalidSchemas);
        }
        Self::new(raw)
    }

    /// Returns whether the query has neither a filter nor a sort order.
    pub(super) const fn is_plain(&self) -> bool {
        self.filter.is_none() && self.sort_by.is_none()
    }

    /// Returns whether the query pages forward by cursor through all resources, in which case only the page itself is
    /// read.
    pub(super) fn is_forward_scan(&self) -> bool {
        let is_forward =
            matches!(&self.page, Pagination::Cursor { from, .. } if !from.as_ref().is_some_and(|from| from.backward));
        self.is_plain() && is_forward
    }

    fn new(raw: RawQuery) -> Result<Self, QueryError> {
        let filter = raw.filter.map(|text| filter::parse(&text)).transpose()?;
        let descending = match raw.sort_order {
            Some(order) if order.eq_ignore_ascii_case("descending") => true,
            Some(order) if !order.eq_ignore_ascii_case("ascending") => return Err(invalid_value("sortOrder")),
            _ => false,
        };
        let page = match raw.cursor {
            Some(_) if raw.start_index.is_some() => {
                return Err(QueryError::ConflictingPagination);
            }
            Some(text) => {
                let from =
                    if text.is_empty() { None } else { Some(Cursor::parse(&text).ok_or(QueryError::InvalidCursor)?) };
                let count = raw.count.map_or(Ok(MAX_COUNT), |count| match usize::try_from(count) {
                    Ok(0) | Err(_) if count < 1 => Err(QueryError::InvalidCount),
                    Ok(count) => Ok(count.min(MAX_COUNT)),
                    Err(_) => Ok(MAX_COUNT),
                })?;
                Pagination::Cursor { from, count }
            }
            None => {
                let clamp = |number: i64| usize::try_from(number.max(0)).unwrap_or(usize::MAX);
                let start = raw.start_index.map_or(1, clamp).max(1);
                let count = raw.count.map_or(MAX_COUNT, clamp).min(MAX_COUNT);
                Pagination::Index { start, count }
            }
        };
        Ok(Self { filter, sort_by: raw.sort_by, descending, page, projection: raw.projection })
    }
}

#[derive(Default)]
struct RawQuery {
    filter: Option<String>,
    sort_by: Option<String>,
    sort_order: Option<String>,
    start_index: Option<i64>,
    count: Option<i64>,
    cursor: Option<String>,
    projection: ProjectionParams,
}

fn invalid_value(name: &str) -> QueryError {
    QueryError::InvalidValue(name.to_owned())
}

/// Parses an integer, saturating at the bounds of `i64`.
fn parse_integer(text: &str) -> Option<i64> {
    let digits = text.strip_prefix('-').unwrap_or(text);
    if digits.is_empty() || digits.len() > 64 || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let bound = if digits.len() < text.len() { i64::MIN } else { i64::MAX };
    Some(text.parse().unwrap_or(bound))
}

/// Parses a list of strings, or a comma-separated string as in a query parameter.
fn parse_string_list(value: Value) -> Option<Vec<String>> {
    match value {
        Value::Array(values) => values
            .into_iter()
            .map(|value| match value {
                Value::String(text) => Some(text),
                _ => None,
            })
            .collect(),
        Value::String(text) => Some(ProjectionParams::from_query(Some(&text), None).included),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn integers_of_any_size_are_parsed() {
        for (text, expected) in [
            ("0", Some(0)),
            ("-1", Some(-1)),
            ("18446744073709551616", Some(i64::MAX)),
            ("-18446744073709551616", Some(i64::MIN)),
            ("", None),
            ("-", None),
            ("1.5", None),
            ("1e3", None),
            ("+1", None),
            ("ten", None),
        ] {
            assert_eq!(parse_integer(text), expected, "{text}");
        }
    }
}
