//! Bodies whose fields may be left out.

use serde::{Deserialize, Deserializer};

/// Reads a field that a body has. Null is refused, since it could mean "unset" as well as "leave as it is".
///
/// # Errors
/// When it is null, or of another type.
pub fn given<'de, D: Deserializer<'de>, T: Deserialize<'de>>(from: D) -> Result<Option<T>, D::Error> {
    T::deserialize(from).map(Some)
}

/// Declares a body of which each field may be left out.
macro_rules! fields {
    ($(#[$doc:meta])* $name:ident { $($(#[$of_field:meta])* $field:ident: $kind:ty,)* }) => {
        $(#[$doc])*
        #[derive(Clone, Debug, Default, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
        #[serde(deny_unknown_fields, default)]
        pub struct $name {
            $(
                $(#[$of_field])*
                #[serde(deserialize_with = "crate::given", skip_serializing_if = "Option::is_none")]
                pub $field: Option<$kind>,
            )*
        }
    };
}
pub(crate) use fields;
