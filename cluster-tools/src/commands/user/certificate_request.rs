//! `woadctl user certificate-request`: lists and decides users' requests to link a certificate.

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::certificate_request::{APPROVE, LIST, REJECT, RejectCertificateRequest};

use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::table::{extract_rows, is_true, render_columns};

#[derive(Subcommand)]
pub(crate) enum CertificateRequestCommand {
    /// List the pending requests, oldest first.
    List(ListCertificateRequestsArgs),
    /// Link the certificate. A request does not prove that the user holds its key: check that first.
    Approve(CertificateRequestArgs),
    /// Reject a request. The user gets an email with the reason.
    Reject(RejectCertificateArgs),
}

#[derive(Args)]
pub(crate) struct ListCertificateRequestsArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct CertificateRequestArgs {
    /// Realm ID.
    realm: String,
    /// ID of the request.
    id: String,
}

#[derive(Args)]
pub(crate) struct RejectCertificateArgs {
    #[command(flatten)]
    request: CertificateRequestArgs,
    /// Reason for the rejection, which is sent to the user.
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

fn render_list(response: &Value) -> String {
    let rows = extract_rows(response, "requests", &["id", "user_name", "subject", "issuer", "created_ms", "notes"]);
    let table = render_columns(&["ID", "USER", "SUBJECT", "ISSUER", "SINCE", "NOTES"], &rows);
    if is_true(response, "has_more") {
        table + "More requests may be pending; they are listed once these are decided.\n"
    } else {
        table
    }
}

pub(super) async fn run(operator: &OperatorContext, command: CertificateRequestCommand) -> Result<(), CliError> {
    match command {
        CertificateRequestCommand::List(args) => {
            operator.call_and_show(ApiCall::new(&LIST, &[&args.realm]), render_list).await
        }
        CertificateRequestCommand::Approve(CertificateRequestArgs { realm, id }) => {
            operator
                .call_and_report(ApiCall::new(&APPROVE, &[&realm, &id]), "the certificate is linked".to_owned())
                .await
        }
        CertificateRequestCommand::Reject(RejectCertificateArgs { request, reason }) => {
            let call =
                ApiCall::with_body(&REJECT, &[&request.realm, &request.id], &RejectCertificateRequest { reason });
            operator.call_and_report(call, "the request is rejected".to_owned()).await
        }
    }
}
