//! Endpoints: method, path and parameters of each operation.

use std::marker::PhantomData;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What is percent-encoded in a path segment: all but the unreserved characters (RFC 3986 §2.3). `.` is encoded too, so
/// that no parameter becomes the segment `..`.
const IN_SEGMENT: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'~');

/// The method of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "each is the method of that name")]
pub enum Method {
    Get,
    Post,
    Put,
    Patch,
    Delete,
}

impl Method {
    /// The method as a request writes it.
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

/// Whether a request has a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Body {
    /// A request with a body is refused.
    None,
    /// Without a body, all fields count as left out.
    Optional,
    /// A request without a body is refused.
    Required,
}

/// The body of a request that has none.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Nothing {}

/// One operation of the API. `B` is its body.
#[derive(Debug)]
pub struct Endpoint<B = Nothing> {
    /// The method.
    pub method: Method,
    /// The path, with a `{name}` for each part that a request fills in.
    pub path: &'static str,
    /// What it does, in a few words.
    pub summary: &'static str,
    /// Whether it takes a body.
    pub body: Body,
    /// The query parameters that it accepts.
    pub query: &'static [&'static str],
    pub(crate) of: PhantomData<fn() -> B>,
}

/// Declares operations. Each begins with a sentence that says what it does; then come its method and path, its body if
/// it takes one, and the query parameters that it accepts.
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
            of: std::marker::PhantomData,
        };
    )*};
    (@need) => { $crate::Body::None };
    (@need $need:ident) => { $crate::Body::$need };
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
    /// The names of the path's parameters.
    pub fn parts(&self) -> impl Iterator<Item = &'static str> {
        self.path.split('{').skip(1).filter_map(|rest| rest.split('}').next())
    }

    /// The path of a request, with these values for its parameters, in order.
    #[must_use]
    pub fn at(&self, parts: &[&str]) -> String {
        let mut pieces = self.path.split('{');
        let mut path = pieces.next().unwrap_or_default().to_owned();
        for (piece, part) in pieces.zip(parts) {
            path.extend(utf8_percent_encode(part, IN_SEGMENT));
            path.push_str(piece.split_once('}').map_or("", |(_, rest)| rest));
        }
        path
    }
}

#[cfg(test)]
mod tests {

    #[test]
    fn a_part_stays_one_segment() {
        let endpoint = crate::client::ENABLE;
        assert_eq!(endpoint.parts().collect::<Vec<_>>(), ["realm", "client"]);
        assert_eq!(endpoint.at(&["vo", "host/a b"]), "/v1/realms/vo/clients/host%2Fa%20b/enable");
        assert_eq!(endpoint.at(&["..", "%"]), "/v1/realms/%2E%2E/clients/%25/enable");
    }
}
