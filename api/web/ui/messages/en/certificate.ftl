# Pages that use the browser's client certificate.
certificate-sign-in-title = Sign in with a certificate
certificate-sign-in-text = Your browser shows this certificate. It signs you in as { $user }.
certificate-sign-in-other = Sign in otherwise
certificate-link-title = Link a certificate
certificate-link-text = Your browser shows this certificate. Once it is linked, whoever has its key can sign in as { $user }.
certificate-link-submit = Link this certificate
certificate-link-other = Back to your account
certificate-subject = Certificate of
certificate-issuer = Issued by
certificate-ends = Ends

certificate-none = Your browser showed no certificate. Install yours in the browser, close all its windows, and try again.
certificate-expired = This certificate has expired. Use the renewed one.
certificate-revoked = This certificate was revoked.
certificate-unknown-authority = Certificates of this authority are not accepted here.
certificate-proxy = This is a proxy certificate, which is for programs. Use your own certificate here.
certificate-rejected = This certificate is not accepted.
certificate-not-linked = This certificate belongs to no account. Sign in otherwise, and link it on your account page.
certificate-inactive = The account of this certificate is suspended or has ended.
certificate-not-yet = Certificates are accepted once the upgrade of this service is complete.
certificate-taken = This certificate belongs to another account.
certificate-too-many = Your account has as many certificates as it can have. Remove one first.
