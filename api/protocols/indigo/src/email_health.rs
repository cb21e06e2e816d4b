//! `GET /actuator/health/mail`: whether emails are being delivered, in Spring Boot's format, for monitoring that was
//! set up for INDIGO IAM.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::CACHE_CONTROL;
use raft_store_core::Freshness;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::Serialize;
use woad_http::operation::OperationResponse;
use woad_http::{IamError, PublicCall, Services};
use woad_identity::events::outbox;

use crate::operation::{Operation, OperationTable};

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    table.with_public(&Operation::get("/actuator/health/mail", "Check whether emails are being delivered"), show)
}

/// The health of email delivery: `UP`, or `DOWN` with status 503.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "Health")]
struct EmailHealthResponse {
    status: &'static str,
}

impl OperationResponse for EmailHealthResponse {
    const STATUS: StatusCode = StatusCode::OK;

    fn into_http_response(self) -> Response {
        let code = if self.status == "UP" { Self::STATUS } else { StatusCode::SERVICE_UNAVAILABLE };
        (code, [(CACHE_CONTROL, "no-store")], Json(self)).into_response()
    }

    fn schema(generator: &mut SchemaGenerator) -> Option<Schema> {
        Some(generator.subschema_for::<Self>())
    }
}

async fn show(services: Services, call: PublicCall) -> Result<EmailHealthResponse, IamError> {
    let stuck = services.store.view(&call.context.store_request(), Freshness::Local, outbox::is_email_stuck).await;
    Ok(EmailHealthResponse { status: if stuck?.value { "DOWN" } else { "UP" } })
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use woad_identity::Caller;
    use woad_identity::events::outbox::{EmailContent, MessageContent};

    use super::*;
    use crate::testing::{Fixture, TestCaller};

    #[tokio::test]
    async fn stuck_email_is_reported_as_down() {
        let fixture = Fixture::new();
        let get_health = async || {
            let response = fixture.send(TestCaller::Anonymous, "GET", "/actuator/health/mail", &[], "").await;
            (response.status, response.text)
        };
        assert_eq!(get_health().await, (200, r#"{"status":"UP"}"#.to_owned()));
        let to = "ann@example.org".into();
        let subject = "Hello".into();
        let text = "Hello".into();
        let email = MessageContent::Email(EmailContent { to, subject, text, html: String::new() });
        fixture.run_operation(|tx| outbox::enqueue_test_message(tx, &email, [1; 10], &Caller::system()));
        assert_eq!(get_health().await.0, 200);
        fixture.advance_time(Duration::from_secs(300));
        assert_eq!(get_health().await, (503, r#"{"status":"DOWN"}"#.to_owned()));
    }
}
