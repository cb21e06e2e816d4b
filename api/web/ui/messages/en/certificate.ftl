# Pages that use the browser's client certificate.
certificate-sign-in-title = Sign in with a certificate
certificate-sign-in-text = Your browser presented this certificate. It signs you in as { $user }.
certificate-sign-in-other = Sign in another way
certificate-link-title = Link a certificate
certificate-link-text = Your browser presented this certificate. Once it is linked, anyone with its private key can sign in as { $user }.
certificate-link-submit = Link this certificate
certificate-link-other = Back to your account
certificate-subject = Certificate of
certificate-issuer = Issued by
certificate-ends = Expires

certificate-none = Your browser presented no certificate. Install yours in the browser, close all its windows, and try again.
certificate-expired = This certificate has expired. Use the renewed one.
certificate-revoked = This certificate was revoked.
certificate-unknown-authority = Certificates from this issuer are not accepted here.
certificate-proxy = This is a proxy certificate, which is for programs. Use your own certificate here.
certificate-rejected = This certificate is not accepted.
certificate-not-linked = This certificate is not linked to an account. Sign in another way, and link it on your Certificates page.
certificate-inactive = The account of this certificate is suspended or has expired.
certificate-not-yet = Certificates are accepted once the upgrade of this service is complete.
certificate-taken = This certificate belongs to another account.
certificate-too-many = You have the maximum number of certificates. Remove one first.
