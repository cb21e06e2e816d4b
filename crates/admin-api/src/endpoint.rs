//! Endpoints: method, path and parameters of each operation.

use std::marker::PhantomData;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The characters that are percent-encoded in a path segment: all but the unreserved ones (RFC 3986 §2.3). `.` is
/// encoded too, so that no parameter can become the segment `..`.
const SEGMENT_ENCODE_SET: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'~');

/// An HTTP request method.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "each variant is the HTTP method of that name")]
pub enum Method {
    Get,
    Post,
    Put,
    Patch,
    Delete,
}

impl Method {
    /// Returns the method as it appears in a request line.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Get => "GET",
            Self::Post => "POST",
            Self::Put => "PUT",
            Self::Patch => "PATCH",
            Self::Delete => "DELETE",
        }
    }
}

/// Whether an endpoint takes a request body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BodyRequirement {
    /// A request with a body is rejected.
    None,
    /// A missing body is treated as a body with all fields omitted.
    Optional,
    /// A request without a body is rejected.
    Required,
}

/// The body type of an operation that takes no body.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Nothing")]
pub struct EmptyBody {}

/// An operation of the admin API. `B` is the type of its request body.
#[derive(Debug)]
pub struct Endpoint<B = EmptyBody> {
    /// The HTTP method.
    pub method: Method,
    /// The path, with a `{name}` placeholder for each path parameter.
    pub path: &'static str,
    /// A one-line summary of the operation.
    pub summary: &'static str,
    /// Whether the operation takes a request body.
    pub body: BodyRequirement,
    /// The accepted query parameters.
    pub query: &'static [&'static str],
    pub(crate) body_type: PhantomData<fn() -> B>,
}

/// Declares operations. Each starts with its summary, which must be a single doc comment line. Then follow its method
/// and path, its body if it takes one, and the query parameters that it accepts.
macro_rules! endpoints {
    ($(
        #[doc = $summary:literal]
        $name:ident: $method:ident $path:literal $([$need:ident $body:ty])? $({$($query:literal)+})?;
    )*) => {$(
        #[doc = $summary]
        pub const $name: $crate::Endpoint<$($body)?> = $crate::Endpoint {
            method: $crate::Method::$method,
            path: $path,
            summary: $summary.trim_ascii(),
            body: $crate::endpoint::endpoints!(@need $($need)?),
            query: &[$($($query),+)?],
            body_type: std::marker::PhantomData,
        };
    )*};
    (@need) => { $crate::BodyRequirement::None };
    (@need $need:ident) => { $crate::BodyRequirement::$need };
}
pub(crate) use endpoints;

// Not derived: `B` would then have to be `Clone` and `Copy` too.
impl<B> Clone for Endpoint<B> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<B> Copy for Endpoint<B> {}

impl<B> Endpoint<B> {
    /// Returns the names of the path parameters.
    pub fn parameter_names(&self) -> impl Iterator<Item = &'static str> {
        self.path.split('{').skip(1).filter_map(|rest| rest.split('}').next())
    }

    /// Builds a request path from the given values of the path parameters, in order.
    #[must_use]
    pub fn build_path(&self, values: &[&str]) -> String {
        let mut pieces = self.path.split('{');
        let mut path = pieces.next().unwrap_or_default().to_owned();
        for (piece, value) in pieces.zip(values) {
            path.extend(utf8_percent_encode(value, SEGMENT_ENCODE_SET));
            path.push_str(piece.split_once('}').map_or("", |(_, rest)| rest));
        }
        path
    }
}

#[cfg(test)]
mod tests {

    #[test]
    fn path_parameter_stays_one_segment() {
        let endpoint = crate::client::ENABLE;
        assert_eq!(endpoint.parameter_names().collect::<Vec<_>>(), ["realm", "client"]);
        assert_eq!(endpoint.build_path(&["vo", "host/a b"]), "/v1/realms/vo/clients/host%2Fa%20b/enable");
        assert_eq!(endpoint.build_path(&["..", "%"]), "/v1/realms/%2E%2E/clients/%25/enable");
    }
}
