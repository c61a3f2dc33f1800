<!-- Lets the stand-in for the Maven image build without a network. -->
<settings>
    <mirrors>
        <mirror>
            <id>copy</id>
            <mirrorOf>*</mirrorOf>
            <url>file:///opt/maven/mirror</url>
        </mirror>
    </mirrors>
</settings>
