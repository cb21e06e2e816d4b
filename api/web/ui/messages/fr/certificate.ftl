# Pages that use the browser's client certificate.
certificate-sign-in-title = Se connecter avec un certificat
certificate-sign-in-text = Votre navigateur présente ce certificat. Il ouvre le compte { $user }.
certificate-sign-in-other = Se connecter autrement
certificate-link-title = Associer un certificat
certificate-link-text = Votre navigateur présente ce certificat. Une fois associé, il permettra à toute personne qui en détient la clé d’ouvrir le compte { $user }.
certificate-link-submit = Associer ce certificat
certificate-link-other = Retour à votre compte
certificate-subject = Titulaire
certificate-issuer = Délivré par
certificate-ends = Expire le

certificate-none = Votre navigateur n’a présenté aucun certificat. Installez le vôtre dans le navigateur, fermez toutes ses fenêtres et réessayez.
certificate-expired = Ce certificat a expiré. Utilisez celui qui le remplace.
certificate-revoked = Ce certificat a été révoqué.
certificate-unknown-authority = Les certificats de cette autorité ne sont pas acceptés ici.
certificate-proxy = C’est un certificat proxy, fait pour les programmes. Utilisez ici votre propre certificat.
certificate-rejected = Ce certificat n’est pas accepté.
certificate-not-linked = Ce certificat n’est associé à aucun compte. Connectez-vous autrement, puis associez-le sur la page de votre compte.
certificate-inactive = Le compte de ce certificat est suspendu ou a pris fin.
certificate-not-yet = Les certificats seront acceptés une fois la mise à niveau du service terminée.
certificate-taken = Ce certificat est associé à un autre compte.
certificate-too-many = Votre compte a atteint le nombre maximal de certificats. Retirez-en d’abord un.
