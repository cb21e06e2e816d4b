//! Request bodies whose fields are all optional.

use serde::{Deserialize, Deserializer};

/// Deserializes a field that is present in a body. Null is rejected, because it could mean either "unset" or "leave
/// unchanged".
///
/// # Errors
/// When the value is null or has the wrong type.
pub fn deserialize_non_null<'de, D: Deserializer<'de>, T: Deserialize<'de>>(
    deserializer: D,
) -> Result<Option<T>, D::Error> {
    T::deserialize(deserializer).map(Some)
}

/// Declares a request body in which every field is optional.
macro_rules! fields {
    ($(#[$doc:meta])* $name:ident { $($(#[$field_attr:meta])* $field:ident: $kind:ty,)* }) => {
        #[derive(Clone, Debug, Default, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
        $(#[$doc])*
        #[serde(deny_unknown_fields, default)]
        pub struct $name {
            $(
                $(#[$field_attr])*
                #[serde(deserialize_with = "crate::deserialize_non_null", skip_serializing_if = "Option::is_none")]
                pub $field: Option<$kind>,
            )*
        }
    };
}
pub(crate) use fields;
