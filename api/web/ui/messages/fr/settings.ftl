# Realm settings: appearance, registration, account lifecycle, AUP and email templates.
settings-title = Réglages
settings-operator = Fixé par votre exploitant
settings-card-organisation = Organisation
settings-card-email = E-mail
settings-preview = Aperçu
settings-saved = Enregistré : { $title }.

settings-name = Identité visuelle
settings-name-now = Le nom, le logo et la couleur de « { $name } » sur les pages et dans les e-mails.
settings-display-name = Nom de l’organisation
settings-display-name-hint = Ce nom figure sur toutes les pages et dans les messages.
settings-accent = Couleur d’accent
settings-accent-hint = Pour les boutons et les liens, par exemple #1f4e86. Elle est foncée ou éclaircie pour que le texte reste lisible.
settings-invalid-colour = Saisissez une couleur hexadécimale, par exemple #1f4e86.
settings-logo = Logo
settings-logo-file = Image
settings-logo-hint = Un fichier PNG de 64 Kio au plus, de préférence carré.
settings-logo-save = Envoyer le logo
settings-logo-remove = Retirer le logo
settings-logo-none = Choisissez d’abord une image.
settings-logo-large = Cette image est trop lourde : 64 Kio au maximum.
settings-logo-side = Cette image est trop large ou trop haute : 2048 pixels au maximum.
settings-logo-invalid-png = Ce n’est pas une image PNG. La plupart des programmes savent en enregistrer.
settings-logo-truncated = Le fichier est incomplet. Téléchargez ou exportez de nouveau l’image.
settings-logo-saved = Votre logo figure maintenant sur toutes les pages.
settings-logo-removed = Le logo est retiré.

settings-help = Aide et données personnelles
settings-help-now = Adresse indiquée à qui cherche de l’aide : { $to }.
settings-help-none = Les pages n’indiquent pas encore où trouver de l’aide.
settings-support-email = E-mail d’assistance
settings-support-url = URL de l’assistance
settings-support-url-hint = Les pages y renvoient. Sans elle, elles affichent l’adresse e-mail.
settings-privacy-url = URL de la politique de confidentialité
settings-privacy-url-hint = Elle explique l’usage qui est fait des données. Toutes les pages y renvoient.

settings-joining = Inscription
settings-registration = Comment obtient-on un compte ?
settings-registration-off = Sur invitation
settings-registration-off-hint = Personne ne peut demander de compte. Vous invitez ou ajoutez les personnes.
settings-registration-approval = Sur approbation
settings-registration-approval-hint = Tout le monde peut demander un compte, et quelqu’un décide.
settings-registration-open = Inscription libre
settings-registration-open-hint = Quiconque confirme une adresse e-mail obtient un compte.
settings-requests-email = Qui prévenir des nouvelles demandes ?
settings-requests-email-hint = Une adresse e-mail. Sans elle, les administrateurs sont prévenus.
settings-registration-groups = Groupes proposés à l’inscription
settings-registration-groups-hint = Les responsables de ces groupes peuvent aussi approuver les demandes.
settings-default-groups = Groupes par défaut des nouveaux utilisateurs
settings-too-many-groups = Trop de groupes sont sélectionnés. Retirez-en quelques-uns.
settings-no-groups = L’un de ces noms ne correspond à aucun groupe.

settings-fields = Champs du profil
settings-fields-now = En plus du nom et de l’adresse e-mail, on demande : { $fields }.
settings-fields-none = On demande le nom et l’adresse e-mail.
settings-need-hidden = Masqué
settings-need-optional = Facultatif
settings-need-mandatory = Obligatoire
settings-nickname = Surnom
settings-notes = Motif de la demande (nouvelles personnes seulement)
settings-certificate = Certificat (nouvelles personnes seulement)
settings-attribute = Un champ de plus
settings-attribute-hint = Un nom de votre choix, par exemple orcid. Chacun pourra alors le remplir.
settings-invalid-attribute = Un champ porte déjà ce nom, ou ce nom n’est pas possible.

settings-own = Champs modifiables par l’utilisateur
settings-own-now = Dans son propre profil, chacun modifie : { $fields }.
settings-own-none = Personne ne modifie son propre profil.
settings-own-name = Nom
settings-own-picture = Photo
settings-own-language = Langue
settings-own-gender = Genre

settings-emails = Modèles d’e-mail
settings-language = Notifications et langue
settings-language-now = Langue des messages : { $language }, sauf pour qui en a choisi une autre.
settings-language-none = Les notifications de modification de compte sont désactivées tant qu’aucune langue par défaut n’est choisie.
settings-email-language = Langue par défaut des e-mails
settings-email-language-hint = Qui a choisi une langue dans son profil reçoit les messages dans celle-ci.
settings-hold-emails = Retenir les rappels et les avis
settings-hold-emails-hint = Les liens de mot de passe, les confirmations et les invitations sont toujours envoyés. Les avis de sécurité qui attendent plus d’un jour sont abandonnés. Les suspensions et suppressions dues ont lieu sans e-mail.
settings-emails-held = Les rappels et les avis sont retenus.
settings-no-language = Aucune (notifications désactivées)
settings-emails-change = Changer la langue
settings-emails-texts = L’objet et le texte de chaque e-mail, dans chaque langue.
settings-emails-own = Personnalisé
settings-email-text = Objet et texte
settings-email-text-hint = La première ligne est l’objet. Suivent une ligne vide, puis le texte.
settings-email-error = Ligne { $line } : { $what }
settings-email-values = Variables
settings-email-preview-of = Texte avec des valeurs d’exemple
settings-email-reset = Revenir au texte habituel
settings-email-reset-question = Revenir au texte habituel ?
settings-email-reset-text = Votre texte pour ce message dans cette langue sera supprimé. Cette action est irréversible.
settings-email-no-link = Le texte ne contient pas { $variable }. Sans ce lien, les destinataires risquent de ne pas pouvoir continuer.
settings-email-saved = Ce message utilise désormais votre texte.
settings-email-is-usual = Ce message a retrouvé son texte habituel.
settings-email-languages = Langue de ce message
settings-mfa = Authentification multifacteur

settings-factor-for = Exiger la MFA pour
settings-factor-no-users = Personne
settings-factor-no-users-hint = Chacun décide d’en ajouter un ou non.
settings-factor-administrators = Les administrateurs
settings-factor-administrators-hint = Quiconque administre l’organisation, ses personnes ou ses applications doit en avoir un.
settings-factor-roles = Toute personne ayant un rôle
settings-factor-roles-hint = Toute personne ayant un rôle doit en avoir un, y compris pour lire ou gérer un groupe.
settings-factor-all-users = Tout le monde
settings-factor-all-users-hint = Tout le monde doit en avoir un dès la prochaine connexion. Les tâches en cours continuent.
settings-factor-groups = Exiger aussi la MFA dans ces groupes
settings-factor-groups-now = Les membres de certains groupes doivent en avoir un.
settings-trusted-days = Jours de confiance d’un appareil
settings-trusted-days-hint = Un appareil de confiance dispense du second facteur pendant 30 jours au plus. Laissez vide pour toujours le demander. Réduire ce nombre retire tous les appareils de confiance.
settings-factor-shuts-out = Aucun administrateur n’a encore de second facteur. Ajoutez-en un d’abord sur la page de votre compte.
settings-leaving = Cycle de vie des comptes
settings-leaving-none = Les comptes restent jusqu’à ce que quelqu’un y mette fin.
settings-membership-now =
    { $days ->
        [one] Les nouveaux comptes prennent fin après { $days } jour.
       *[other] Les nouveaux comptes prennent fin après { $days } jours.
    }
settings-unused-now =
    { $days ->
        [one] Après { $days } jour sans connexion, un avertissement est envoyé, puis le compte est suspendu.
       *[other] Après { $days } jours sans connexion, un avertissement est envoyé, puis le compte est suspendu.
    }
settings-removal-now =
    { $days ->
        [one] Les comptes qui ont pris fin sont supprimés après { $days } jour.
       *[other] Les comptes qui ont pris fin sont supprimés après { $days } jours.
    }
settings-membership-days = Après combien de jours un nouveau compte prend-il fin ?
settings-never = Laissez vide pour jamais.
settings-grace-days = Combien de jours peut-on encore travailler après la date de fin ?
settings-grace-days-hint = Un message prévient les personnes concernées, si les notifications sont activées. Laissez vide pour suspendre le compte le jour même.
settings-unused-days = Après combien de jours sans utilisation un compte est-il suspendu ?
settings-unused-days-hint = Au moins 30. Un avertissement est envoyé avant, si les notifications sont activées. Laissez vide pour jamais.
settings-unused-client-days = Après combien de jours sans utilisation une application est-elle suspendue ?
settings-removal-days = Après combien de jours un compte qui a pris fin est-il supprimé ?
settings-removal-days-hint = Un message l’annonce, si les notifications sont activées. Laissez vide pour jamais.
settings-invalid-days = Indiquez un nombre entier de jours possible ici, ou rien.
settings-invalid-email = Indiquez une adresse e-mail.
settings-invalid-url = Indiquez l’adresse d’une page : elle commence par https://

settings-aup = Charte d’utilisation
settings-aup-none = Personne n’a rien à signer.
settings-aup-due = Tout le monde signe au plus tard le { $day }.
settings-aup-look = Telle qu’elle s’affiche
settings-aup-history = Modifications antérieures
settings-aup-text = Texte de la charte
settings-aup-text-hint = Markdown : # titre, **gras**, - élément de liste, [texte](URL). Le HTML et les images ne sont pas interprétés. La limite est de 48 Kio.
settings-aup-no-preview = Saisissez un texte et choisissez Aperçu
settings-aup-truncated = L’aperçu s’arrête ici. Les utilisateurs voient le texte entier.
settings-aup-conflict = Le texte a été modifié entre-temps. Enregistrez à nouveau pour remplacer cette version.
settings-aup-url = URL de la charte
settings-aup-url-hint = L’adresse d’une page, à la place du texte ou en complément.
settings-aup-days = Combien de jours une signature est-elle valable ?
settings-aup-days-hint = Laissez vide si elle vaut tant que la charte ne change pas.
settings-aup-renewal = Quand faut-il signer ?
settings-aup-usual = Dans les deux semaines, si le texte ou l’adresse a changé
settings-aup-stay = Pas de nouvelle signature : simple correction
settings-aup-by = Avant une date que vous choisissez
settings-aup-immediately = Tout de suite : personne ne continue sans signer
settings-aup-last-day = Dernier jour pour signer
settings-aup-last-day-hint = Utilisé seulement si vous choisissez une date ci-dessus.
settings-aup-invalid-day = Choisissez le dernier jour pour signer.
settings-aup-nothing = Écrivez la charte, ou l’adresse où elle se trouve.
settings-aup-invisible = Ce texte contient des caractères invisibles.
settings-aup-long = Ce texte dépasse 48 Kio.
settings-aup-past = Ce jour est passé.
settings-aup-early = Ce sera possible une fois la mise à niveau terminée par votre exploitant.
settings-aup-question = Demander à tout le monde de signer la charte ?
settings-aup-asks =
    { $count ->
        [one] { $users } utilisateur doit signer avant le { $day }. Rien ne change d’ici là.
       *[other] { $users } utilisateurs doivent signer avant le { $day }. Rien ne change d’ici là.
    }
settings-aup-stops =
    { $count ->
        [one] { $users } utilisateur est bloqué jusqu’à la signature.
       *[other] { $users } utilisateurs sont bloqués jusqu’à la signature.
    }
settings-aup-shorter-question = Redemander les signatures plus anciennes ?
settings-aup-shorter = Les signatures sont désormais valables { $days } jours. Les personnes qui ont signé il y a plus longtemps devront signer de nouveau, au plus tard le { $day }.
settings-aup-shorter-submit = Redemander les signatures plus anciennes
settings-aup-preview = Voici ce qui leur sera présenté :
settings-aup-submit = Demander à tout le monde de signer
settings-aup-saved = La charte d’utilisation est enregistrée.
settings-aup-remove = Retirer la charte
settings-aup-remove-question = Retirer la charte d’utilisation ?
settings-aup-remove-text = Sans charte, personne n’a à signer. Si vous en publiez une plus tard, tous les utilisateurs devront la signer.
settings-aup-removed = Il n’y a plus de charte d’utilisation.

settings-signing-in = Authentification
settings-sessions = Sessions
settings-password-now = Les mots de passe ont au moins { $length } caractères.
settings-session-now = Sans activité, la session se ferme après { $duration }.
settings-session-lifetime-now = Les sessions expirent au plus tard après { $duration }.
settings-session-idle = Délai d’inactivité
settings-session-idle-hint = Par exemple 30m ou 2 heures.
settings-session-lifetime = Durée maximale d’une session
settings-session-lifetime-hint = 30 jours au plus. S’applique aux nouvelles sessions.
settings-invalid-duration = Saisissez un nombre et une unité, de 5 minutes à 30 jours. Le délai d’inactivité ne peut pas dépasser la durée maximale.
settings-clients = Enregistrement des clients
settings-clients-no-users = Seuls les administrateurs ajoutent des applications.
settings-clients-users = Tout membre connecté peut ajouter ses propres applications.
settings-clients-anyone = Les programmes peuvent se déclarer eux-mêmes.
settings-address = URL de l’émetteur (issuer)
settings-password-length = Longueur minimale
settings-password-length-hint = De 8 à 64 caractères. Les mots de passe existants restent valables.
settings-invalid-length = Saisissez un nombre de 8 à 64.
settings-password-pattern = Motif du mot de passe
settings-password-pattern-hint = Une expression régulière pour tout le mot de passe. Par exemple, .*[0-9].* exige un chiffre.
settings-invalid-pattern = Saisissez une expression régulière valide de 512 octets au plus, sans lookahead.

# Email template names.
settings-emails-security = Connexion et sécurité
settings-emails-accounts = Comptes
settings-emails-registration = Inscription et invitations
settings-emails-groups = Appartenance aux groupes
settings-emails-operations = Applications et exploitation
settings-template-test = E-mail de test
settings-template-forgotten-password = Nouveau mot de passe
settings-template-external-sign-in = Le compte n’a pas de mot de passe ici
settings-template-password-changed = Le mot de passe a été modifié
settings-template-factor-confirm = Confirmer l’ajout d’un second facteur
settings-template-factors-changed = Les seconds facteurs ont changé
settings-template-new-browser = Connexion depuis un nouveau navigateur
settings-template-address-confirm = Confirmer une nouvelle adresse
settings-template-address-changed = L’adresse a été modifiée
settings-template-account-created = Vous avez un compte
settings-template-account-suspended = Un compte a été suspendu
settings-template-account-restored = Un compte a été réactivé
settings-template-account-kind = Un compte est devenu celui d’un programme, ou d’une personne
settings-template-client-status = Une application a été suspendue ou réactivée
settings-template-registration-confirm = Confirmer l’adresse pour un compte
settings-template-registration-known = Un compte existe déjà avec cette adresse
settings-template-registration-approved = Une demande de compte a été acceptée
settings-template-registration-rejected = Une demande de compte a été refusée
settings-template-registration-similar = Ce compte est-il déjà le vôtre ?
settings-template-requests-waiting = Des demandes attendent une décision
settings-template-group-approved = Bienvenue dans un groupe
settings-template-group-rejected = Une demande pour rejoindre un groupe a été refusée
settings-template-group-requests-old = Des demandes pour rejoindre des groupes attendent depuis des jours
settings-template-membership-ends = L’adhésion à un groupe prend bientôt fin
settings-template-memberships-end = Des membres d’un groupe arrivent au terme de leur adhésion
settings-template-invitation = Invitation
settings-template-invitation-claimed = Quelqu’un veut utiliser une invitation envoyée à une autre adresse
settings-template-invitation-allowed = Une invitation envoyée à une autre adresse peut être utilisée
settings-template-aup-to-sign = Merci de signer la charte d’utilisation
settings-template-aup-signature-ends = Une signature de la charte d’utilisation arrive à sa fin
settings-template-account-ends = Un compte prend bientôt fin
settings-template-account-in-grace = Un compte a pris fin et fonctionne encore quelques jours
settings-template-account-unused = Un compte est inutilisé depuis longtemps
settings-template-account-ended = Un compte a pris fin
settings-template-account-removed = Un compte a été supprimé
settings-template-deletion-requested = Suppression de compte demandée
settings-template-deletion-approved = Compte supprimé sur demande
settings-template-deletion-rejected = Demande de suppression refusée
settings-template-client-unused = Une application est inutilisée depuis longtemps
settings-template-client-ended = Une application a pris fin
settings-template-ends-waiting = Beaucoup de comptes ou d’applications vont prendre fin
settings-passwords = Mots de passe
settings-passwords-administrators-now = Seuls les administrateurs se connectent avec un mot de passe conservé ici.
settings-passwords-administrators = Mots de passe réservés aux administrateurs
settings-passwords-administrators-hint = Les autres se connectent via un fournisseur, un annuaire, une clé d’accès ou un certificat.
settings-passwords-hidden = Masquer le formulaire de mot de passe
settings-passwords-hidden-hint = La page de connexion y renvoie par un petit lien, sous les boutons des fournisseurs.
settings-passwords-reset = Réinitialisation du mot de passe par e-mail
settings-passwords-reset-hint = Nécessite un serveur SMTP.
settings-reset-on = Activée
settings-reset-off = Désactivée
settings-reset-with-language = Seulement avec une langue par défaut des e-mails
settings-template-subscription-off = Webhook désactivé
settings-federation = Métadonnées de fédération
settings-federation-none = Aucun contact technique n’est publié. Les fédérations en exigent un.
settings-federation-now = Le contact technique est { $email }.
settings-operator-name = Exploitant
settings-operator-name-hint = Le nom officiel de l’organisation qui exploite ce service.
settings-operator-url = Site web de l’exploitant
settings-service-description = Description du service
settings-service-description-hint = Une phrase en anglais. Les utilisateurs peuvent la voir en se connectant à leur établissement.
settings-information-url = Page de présentation du service
settings-technical-contact = Contact technique
settings-contact-hint = Tous les contacts sont publics. Utilisez des adresses fonctionnelles et non personnelles.
settings-security-contact = Contact de sécurité
settings-administrative-contact = Contact administratif
settings-idp-categories = Catégories d’entité en tant que fournisseur d’identité
settings-idp-categories-hint = Séparées par des espaces : sirtfi, sirtfi2, research-and-scholarship, code-of-conduct ou des URI.
settings-user-view = Minutes pour la vue en tant qu’utilisateur
settings-user-view-hint = Les administrateurs peuvent consulter les pages personnelles d’un utilisateur, en lecture seule, pendant 60 minutes au plus. 0 désactive cette fonction.
settings-template-account-viewed = Compte consulté par un administrateur
settings-template-certificate-changed = Certificat associé ou dissocié
settings-template-certificate-requested = Association de certificat demandée
settings-template-certificate-decided = Décision sur une demande de certificat
settings-certificate-emails = Informer les utilisateurs de leurs certificats par e-mail
settings-certificate-emails-hint = Les utilisateurs reçoivent un e-mail lorsqu’un certificat est associé à leur compte ou en est dissocié.
