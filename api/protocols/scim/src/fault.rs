//! Converts every error into its SCIM error response (RFC 7644 §3.12).

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::StoreError;
use woad_http::form::FormError;
use woad_http::idempotency::{InvalidKey, Reused};
use woad_http::services::NoRandomness;
use woad_http::{BearerError, PoolError, RequestRejected, ScimError, ScimType, Shape, Unavailable};
use woad_identity::step::Stop;
use woad_scim_resources::filter::FilterError;
use woad_scim_resources::list::{ListError, QueryError, SortError};
use woad_scim_resources::projection::ProjectionError;

use crate::etag::MalformedCondition;
use crate::input::InputError;
use crate::json::JsonError;
use crate::patch::PatchError;

/// An error of a SCIM request, which converts into a response.
#[derive(Debug)]
pub(crate) enum Fault {
    /// A SCIM protocol error.
    Scim(ScimError),
    /// The access token is missing, invalid, or does not allow the request.
    Bearer(BearerError),
    /// The HTTP request was rejected because of its path, method, size, media type or the like.
    Refused(RequestRejected),
}

impl IntoResponse for Fault {
    fn into_response(self) -> Response {
        match self {
            Self::Scim(error) => error.into_response(),
            Self::Bearer(error) => error.respond(Shape::Scim),
            Self::Refused(refused) => refused.respond(Shape::Scim),
        }
    }
}

impl Fault {
    /// Creates an error without a `scimType`.
    pub(crate) fn status(status: StatusCode, detail: impl Into<String>) -> Self {
        Self::Scim(ScimError::new(status, detail))
    }

    /// Creates a 400 error with a `scimType`.
    pub(crate) fn bad(kind: ScimType, detail: impl Into<String>) -> Self {
        Self::Scim(ScimError::new(StatusCode::BAD_REQUEST, detail).of_type(kind))
    }

    /// Creates the error for a resource that does not exist.
    pub(crate) fn not_found() -> Self {
        Self::status(StatusCode::NOT_FOUND, "There is no such resource")
    }

    /// Creates the error for a resource whose version does not meet the condition in `If-Match` or `If-None-Match`.
    pub(crate) fn precondition() -> Self {
        Self::status(StatusCode::PRECONDITION_FAILED, "The resource was changed meanwhile")
    }
}

impl From<ScimError> for Fault {
    fn from(error: ScimError) -> Self {
        Self::Scim(error)
    }
}

impl From<BearerError> for Fault {
    fn from(error: BearerError) -> Self {
        Self::Bearer(error)
    }
}

impl From<RequestRejected> for Fault {
    fn from(refused: RequestRejected) -> Self {
        Self::Refused(refused)
    }
}

impl From<StoreError> for Fault {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Denied(why) => Self::Bearer(why.into()),
            error => Self::Scim(error.into()),
        }
    }
}

impl From<woad_identity::DomainError> for Fault {
    fn from(refused: woad_identity::DomainError) -> Self {
        Self::Scim(refused.into())
    }
}

impl From<Fault> for Stop<Fault> {
    fn from(fault: Fault) -> Self {
        Self::Answer(fault)
    }
}

impl From<PoolError> for Fault {
    fn from(error: PoolError) -> Self {
        Self::Scim(Unavailable::from(error).into())
    }
}

impl From<NoRandomness> for Fault {
    fn from(none: NoRandomness) -> Self {
        Self::Scim(Unavailable::from(none).into())
    }
}

impl From<FormError> for Fault {
    fn from(error: FormError) -> Self {
        Self::bad(ScimType::InvalidValue, error.to_string())
    }
}

impl From<JsonError> for Fault {
    fn from(error: JsonError) -> Self {
        Self::bad(ScimType::InvalidSyntax, error.to_string())
    }
}

impl From<MalformedCondition> for Fault {
    fn from(error: MalformedCondition) -> Self {
        Self::bad(ScimType::InvalidValue, error.to_string())
    }
}

impl From<InvalidKey> for Fault {
    fn from(error: InvalidKey) -> Self {
        Self::bad(ScimType::InvalidValue, error.to_string())
    }
}

impl From<Reused> for Fault {
    fn from(error: Reused) -> Self {
        Self::status(StatusCode::UNPROCESSABLE_ENTITY, error.to_string())
    }
}

impl From<FilterError> for Fault {
    fn from(error: FilterError) -> Self {
        match error {
            FilterError::TooLong => Self::bad(ScimType::TooMany, error.to_string()),
            FilterError::Sensitive => {
                Self::Scim(ScimError::new(StatusCode::FORBIDDEN, error.to_string()).of_type(ScimType::Sensitive))
            }
            FilterError::TooDeep
            | FilterError::TooManyTerms
            | FilterError::Syntax(_)
            | FilterError::UnknownAttribute(_)
            | FilterError::WrongType(_) => Self::bad(ScimType::InvalidFilter, error.to_string()),
        }
    }
}

impl From<InputError> for Fault {
    fn from(error: InputError) -> Self {
        let kind = match error {
            InputError::Schemas(_) | InputError::Path(_) | InputError::Twice(_) => ScimType::InvalidSyntax,
            InputError::Type(..) | InputError::Missing(_) | InputError::TooMany(_) => ScimType::InvalidValue,
        };
        Self::bad(kind, error.to_string())
    }
}

impl From<ProjectionError> for Fault {
    fn from(error: ProjectionError) -> Self {
        Self::bad(ScimType::InvalidValue, error.to_string())
    }
}

impl From<PatchError> for Fault {
    fn from(error: PatchError) -> Self {
        let kind = match error {
            PatchError::Schemas | PatchError::Operations | PatchError::Member(_) | PatchError::Operation => {
                ScimType::InvalidSyntax
            }
            PatchError::Path(_) => ScimType::InvalidPath,
            PatchError::Filter(error) => return error.into(),
            PatchError::NoPath | PatchError::NoTarget(_) => ScimType::NoTarget,
            PatchError::Mutability(_) => ScimType::Mutability,
            PatchError::NoValue(_) | PatchError::Value(_) => ScimType::InvalidValue,
        };
        Self::bad(kind, error.to_string())
    }
}

impl From<QueryError> for Fault {
    fn from(error: QueryError) -> Self {
        let kind = match error {
            QueryError::Filter(error) => return error.into(),
            QueryError::Value(_) | QueryError::Pages => ScimType::InvalidValue,
            QueryError::Member | QueryError::Schemas => ScimType::InvalidSyntax,
            QueryError::Count => ScimType::InvalidCount,
            QueryError::Cursor => ScimType::InvalidCursor,
        };
        Self::bad(kind, error.to_string())
    }
}

impl From<ListError> for Fault {
    fn from(error: ListError) -> Self {
        match error {
            ListError::Filter(error) => error.into(),
            ListError::Projection(error) => error.into(),
            ListError::Sort(SortError::Sensitive) => {
                let error = ScimError::new(StatusCode::FORBIDDEN, error.to_string());
                error.of_type(ScimType::Sensitive).into()
            }
            ListError::Sort(SortError::Unknown) => Self::bad(ScimType::InvalidValue, error.to_string()),
            ListError::TooManyToScan | ListError::Members(_) => Self::bad(ScimType::TooMany, error.to_string()),
            ListError::NotYet => ScimError::from(Unavailable::STARTING).into(),
        }
    }
}
